# These suites need a real systemd, so systemd.sh runs them.
