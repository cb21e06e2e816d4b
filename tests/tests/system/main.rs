//! Tests the cluster from the outside: as seen by a library that verifies its tokens, a metrics scraper, and someone
//! who reads its disks.

mod audit;
mod audit_archive;
mod backups;
mod erasure;
mod independent_verifier;
mod indigo_environment;
mod key_rotation;
mod log_level;
mod monitoring;
mod prometheus;
mod realm_deletion;
mod realm_issuer;
mod scraped_metrics;
mod secrets_at_rest;
mod settings;
mod slow_alerts;
mod support_bundle;
mod top;
