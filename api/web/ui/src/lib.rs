//! The shared parts of all user-facing pages: the page layout and navigation, localised messages, form fields, error
//! pages, confirmation pages and flash messages.
//!
//! A page is a template that extends `layout.html`. `docs/internals/pages.md` describes the design system.

// Templates refer to this crate by name, including the crate's own templates.
extern crate self as woad_ui;

mod accent;
pub mod access_summary;
pub mod asset_call;
pub mod authenticated_request;
pub mod avatar;
pub mod chart;
pub mod client_logo;
pub mod client_summary;
pub mod confirmation;
mod csp;
pub mod csv;
pub mod email_status;
pub mod error;
pub mod expiry_date;
pub mod field_change;
pub mod flash;
pub mod form_errors;
pub mod form_fields;
mod form_post;
pub mod html;
pub mod i18n;
pub mod icons;
pub mod input;
mod input_choice;
pub mod language_switcher;
pub mod layout;
pub mod locale;
pub mod login_redirect;
pub mod long_text;
pub mod markdown;
pub mod menu;
mod menu_counts;
pub mod message;
pub mod page;
pub mod page_request;
pub mod pagination;
pub mod partials;
pub mod picker;
mod preserved_form;
pub mod profile_inputs;
pub mod recovery_codes;
pub mod scopes;
pub mod static_files;
pub mod support;
pub mod time_format;
pub mod urls;

#[cfg(test)]
mod messages_test;
