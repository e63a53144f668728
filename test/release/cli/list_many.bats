# list_many.bats - each command that reads a listing (list, watch, jobs and raise), with more locks than fit in one part.

load ../../cli/helpers

setup() {
    use_empty_file
}

# fill COUNT: puts a lock into the file, and so many more.
fill() {
    ddblock run a-first-one -- true
    sqlite3 "${PLACE[1]}" "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < $1)
        INSERT INTO locks SELECT 'S', CAST(printf('lock-%06d', i) AS BLOB), '', x'', randomblob(64), 1, 1,
            NULL, 'x' FROM n"
}

# Puts a whole part of fail-closed locks between two jobs. "raise" writes nothing to those, which keeps it fast.
fill_between_jobs() {
    ddblock run --every 1h a-first-one -- true
    ddblock run --every 1h the-last-one -- true
    sqlite3 "${PLACE[1]}" "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 100000)
        INSERT INTO locks SELECT 'S', CAST(printf('lock-%06d', i) AS BLOB), '', x'', randomblob(64), NULL, NULL,
            NULL, 'x' FROM n"
}

@test "list: any number of locks, sorted in groups of 100,000" {
    fill 100001
    ddblock list --names >"$BATS_TEST_TMPDIR/names"
    [ "$(wc -l <"$BATS_TEST_TMPDIR/names")" -eq 100002 ]
    [ "$(sort -u "$BATS_TEST_TMPDIR/names" | wc -l)" -eq 100002 ]
    head -n 100000 "$BATS_TEST_TMPDIR/names" | LC_ALL=C sort -c
    run -64 ddblock watch
    [[ $output == *"100000 locks or more are too many to watch: name some"* ]]
}

@test "list --stale: prints no unchecked lock when it cannot read them all" {
    fill 100001
    sqlite3 "${PLACE[1]}" 'UPDATE locks SET lease_duration_ms = 10000'
    run -64 ddblock list --stale --json --limit 1
    [ "$output" = "ddblock: 100000 locks or more are too many to watch: choose fewer with --prefix" ]
}

@test "list: reads no further when its output cannot be written" {
    fill 110000
    # Damage a page beyond the first 100,000 locks, so that reading that far fails.
    offset=$(grep -abo lock-105000 "${PLACE[1]}" | tail -n 1 | cut -d: -f1)
    dd if=/dev/zero of="${PLACE[1]}" bs=4096 count=1 seek=$((offset / 4096)) conv=notrunc
    list_to() { ddblock list --names >"$1"; }
    run -78 list_to /dev/null
    run -74 list_to /dev/full
}

@test "raise: reaches the locks after the first 100,000" {
    fill_between_jobs
    run -0 ddblock raise --above 500
    [ "$output" = "2 locks continue above 500" ]
    run -0 ddblock run the-last-one -- printenv DDBLOCK_FENCING_TOKEN
    [ "$output" -gt 500 ]
}

@test "jobs: other locks do not count towards the 100,000" {
    fill_between_jobs
    run -0 ddblock jobs
    [[ $output == *a-first-one*the-last-one* ]]
}

@test "jobs --overdue: fails when it cannot read all jobs, instead of finding none overdue" {
    fill 100000
    ddblock run --every 1h job -- true
    # Give every lock a copy of that job's row, which has the type "t" (src/store/file/extra.c).
    sqlite3 "${PLACE[1]}" "PRAGMA ignore_check_constraints = ON;
        INSERT OR IGNORE INTO locks SELECT 't', lock.partition_key, '', x'', job.guid,
            job.fencing_token, job.lease_duration_ms, job.lock_acquired_time_unix_ms, job.owner
        FROM locks AS lock, locks AS job WHERE lock.partition_type = 'S' AND job.partition_type = 't'"
    run -64 ddblock jobs --overdue
    [ "$output" = "ddblock: 100000 locks or more are too many to watch: name some after the options" ]
}
