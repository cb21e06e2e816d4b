//! The shared parts of all user-facing pages: the page layout and navigation, localised messages, form fields, error
//! pages, confirmation pages and flash messages.
//!
//! A page is a template that extends `shell.html`: one card, with the navigation beside it if the page has one. Its
//! messages are in `messages/` and its styles in `assets/style.css`.

// Templates refer to this crate by name, including the crate's own templates.
extern crate self as woad_ui;

pub mod access_words;
pub mod address;
pub mod asset;
pub mod client_words;
pub mod come_back;
mod csp;
pub mod csv;
pub mod error;
pub mod faults;
mod form_post;
pub mod html;
pub mod input;
mod kept;
pub mod language;
pub mod last_day;
pub mod locale;
pub mod mail_words;
pub mod menu;
pub mod message;
pub mod moment;
pub mod outcome;
pub mod page;
pub mod paging;
pub mod profile_inputs;
pub mod question;
pub mod scopes;
pub mod shell;
pub mod support;
pub mod text;
pub mod ui;
pub mod visit;
pub mod visitor;
pub mod written;

#[cfg(test)]
mod messages_test;
