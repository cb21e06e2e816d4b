//! What is stored of people who join, and of members who will leave. The flows are in `woad-enrolment`.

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
