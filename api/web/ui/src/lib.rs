//! The shared parts of all user-facing pages: the page layout and navigation, localised messages, form fields, error
//! pages, confirmation pages and flash messages.
//!
//! A page is a template that extends `shell.html`: one card, with the navigation beside it if the page has one. Its
//! messages are in `messages/` and its styles in `assets/style.css`.

// Templates refer to this crate by name, including the crate's own templates.
extern crate self as woad_ui;

pub mod access_summary;
pub mod urls;
pub mod asset;
pub mod client_summary;
pub mod login_redirect;
mod csp;
pub mod csv;
pub mod error;
pub mod form_errors;
mod form_post;
pub mod html;
pub mod input;
mod preserved_form;
pub mod language;
pub mod expiry_date;
pub mod locale;
pub mod email_status;
pub mod menu;
pub mod message;
pub mod time_format;
pub mod flash;
pub mod page;
pub mod pagination;
pub mod profile_inputs;
pub mod confirmation;
pub mod scopes;
pub mod layout;
pub mod support;
pub mod i18n;
pub mod serve_file;
pub mod page_request;
pub mod authenticated_request;
pub mod field_change;

#[cfg(test)]
mod messages_test;
