//! Decides when pages warn a user about their recovery codes.

use woad_identity::authentication::factor::UserFactors;

/// The smallest number of codes that needs no warning.
const MIN_CODES: usize = 3;

/// Returns whether the user has a second factor, but few recovery codes for it.
#[must_use]
pub fn is_running_low(factors: &UserFactors) -> bool {
    !factors.is_empty() && factors.recovery_codes.len() < MIN_CODES
}
