//! What all pages for people have in common: the frame with its navigation, words in every language, fields of forms, errors,
//! and what is asked before a step and told after it.
//!
//! A page is a template that extends `shell.html`: one card, and beside it the navigation if the page has one. Its words stand in `messages/`, its looks in `assets/style.css`.

// Templates name this crate, also those of its own.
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
