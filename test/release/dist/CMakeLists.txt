# These suites need the files of a release, so "scripts/release --try" runs them.
