//! The stored records of the account lifecycle, from registration to expiry and erasure. The workflows are in
//! `woad-enrolment`.

pub mod activity;
pub mod aup;
pub mod certificate_request;
pub mod client_use;
pub mod deletion_request;
pub mod email_cursor;
pub mod email_rate_limit;
pub mod email_template;
pub mod erasure;
pub mod expiry;
pub mod group_request;
pub mod import;
pub mod import_ledger;
pub mod invitation;
pub mod last_use;
pub mod membership_expiry_cursor;
pub mod registration;
