# shellcheck shell=bash
# machine.sh - finds out how many cores the scripts can use, and where temporary files can go. Sourced by lib.sh.

# cpu_quotas ROOT: prints the quota and the period of this process's cgroups, and of those above them. The files are
# described in the kernel's Documentation/admin-guide/cgroup-v2.rst and scheduler/sched-bwc.rst. A container may have its
# own cgroup mounted at the top, and the directories below it are then missing.
cpu_quotas() {
    local controllers path
    while IFS=: read -r _ controllers path; do
        while :; do
            case ,$controllers, in
            ,,) cat "$1/sys/fs/cgroup$path/cpu.max" ;;
            *,cpu,*) paste "$1/sys/fs/cgroup/cpu$path"/cpu.cfs_{quota,period}_us ;;
            esac
            [[ $path == /* ]] || break
            path=${path%/*}
        done
    done <"$1/proc/self/cgroup"
} 2>/dev/null

# usable_cores [ROOT]: prints how many cores this process can keep busy. GNU's nproc ignores a cgroup's quota before
# version 9.8, and obeys the variables of OpenMP. Tests pass a directory that stands in for "/".
# shellcheck disable=SC2120
usable_cores() {
    local cores quota period
    cores=$(unset OMP_NUM_THREADS OMP_THREAD_LIMIT && nproc)
    while read -r quota period; do
        [[ $quota == [1-9]* ]] || continue # "max" and -1 mean that there is none
        ((quota >= cores * period)) || cores=$(((quota + period - 1) / period))
    done < <(cpu_quotas "${1-}" || true)
    echo "$cores"
}

# suits_lock_files DIRECTORY: whether ddblock can create a lock file there without a warning. The numbers are the types
# of the file systems that src/store/file/path.c lists as unreliable.
suits_lock_files() {
    [[ -d $1 && -w $1 ]] || return 1
    case $(stat --file-system --format %t "$1") in
    6969 | ff534d42 | fe534d42 | 517b | c36400 | 5346414f | 6a656a63 | 6b414653 | bd00bd0 | 47504653 | 1161970 | 7461636f | \
        19830326 | 1021997 | 65735546) return 1 ;;
    esac
}

# is_open_to_others DIRECTORY: whether other users can enter it and each of its parents. Its path is absolute.
is_open_to_others() {
    [ -z "$1" ] || { [ -n "$(find -H "$1" -maxdepth 0 -perm -o=x)" ] && is_open_to_others "${1%/*}"; }
}

# suits_tests DIRECTORY: the tests also run programs there, some as other users. They create sockets, whose paths must
# be short, and use paths in patterns and in commands for a shell.
suits_tests() {
    local probe status=0
    [[ $1 =~ ^/[A-Za-z0-9/._-]{1,23}$ ]] && suits_lock_files "$1" && is_open_to_others "$1" &&
        probe=$(mktemp -p "$1") || return 1
    { chmod +x "$probe" && "$probe"; } 2>/dev/null || status=1
    rm "$probe"
    return "$status"
}

# choose_temporary_directory CHECK NEEDS: exports TMPDIR as the first usual directory that passes the check.
choose_temporary_directory() {
    local wanted=${TMPDIR:-/tmp} directory
    for directory in "$wanted" /tmp /var/tmp /dev/shm; do
        if directory=$(realpath -qe "$directory") && "$1" "$directory"; then
            [ "$directory" -ef "$wanted" ] || echo "==> Using $directory instead of $wanted, since temporary files need $2"
            export TMPDIR=$directory
            return
        fi
    done
    die "found no place for temporary files. Set TMPDIR to $2"
}
