//! Limits on the input that clients send and operators install.

/// Maximum number of certificates that a client may present, counting proxies, its own certificate and CA certificates.
pub const MAX_CERTIFICATES: usize = 12;
/// Maximum total size of the presented certificates, in bytes.
pub const MAX_CHAIN_BYTES: usize = 32 * 1024;
/// Maximum number of proxies in a chain.
pub const MAX_PROXIES: usize = 10;

/// Maximum number of files in a CA directory.
pub(crate) const MAX_FILES: usize = 20_000;
/// Maximum size of a certificate file or a signing policy file, in bytes.
pub(crate) const MAX_FILE_BYTES: u64 = 1024 * 1024;
/// Maximum size of a revocation list file, in bytes.
pub(crate) const MAX_CRL_BYTES: u64 = 64 * 1024 * 1024;

/// The tolerated clock skew: a certificate's validity may start this many seconds in the future.
pub(crate) const MAX_CLOCK_SKEW_SECS: i64 = 300;
