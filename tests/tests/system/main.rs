//! Tests the cluster from the outside: as seen by a library that verifies its tokens, a metrics scraper, and someone
//! who reads its disks.

mod audit;
mod backups;
mod erasure;
mod slow_alerts;
mod independent_verifier;
mod from_indigo;
mod log_level;
mod monitoring;
mod prometheus;
mod key_rotation;
mod scraped_metrics;
mod secrets_at_rest;
mod settings;
mod support_bundle;
mod top;
