//! The choice between the quick and the full size of a test.

/// Returns whether tests run at their full size, as under `make test-full`.
#[must_use]
pub fn is_full_run() -> bool {
    std::env::var_os("WOAD_FULL").is_some_and(|value| value == "1")
}

/// Returns the first value in a regular run, where a test has the smallest size that can fail, and the second under
/// `make test-full`.
#[must_use]
pub fn quick_or_full<T>(quick: T, full: T) -> T {
    if is_full_run() { full } else { quick }
}
