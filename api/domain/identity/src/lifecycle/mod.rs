//! The stored records of the account lifecycle, from registration to expiry and erasure. The workflows are in
//! `woad-enrolment`.

pub mod expiry;
pub mod erasure;
pub mod group_request;
pub mod import;
pub mod import_ledger;
pub mod invitation;
pub mod last_use;
pub mod email_template;
pub mod email_rate_limit;
pub mod email_cursor;
pub mod registration;
pub mod aup;
pub mod activity;
