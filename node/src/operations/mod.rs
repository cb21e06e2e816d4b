//! The operations listener, and the health probes that the HTTPS listeners also serve.

pub mod probes;
pub mod socket;
