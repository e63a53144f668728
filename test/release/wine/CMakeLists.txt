# These suites need Wine, so wine.sh runs them.
