//! The stored records of the account lifecycle, from registration to expiry and erasure. The workflows are in
//! `woad-enrolment`.

pub mod ending;
pub mod erasure;
pub mod group_request;
pub mod import;
pub mod imported;
pub mod invitation;
pub mod last_use;
pub mod letter_text;
pub mod mail_count;
pub mod mail_mark;
pub mod registration;
pub mod rules;
pub mod uses;
