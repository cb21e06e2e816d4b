//! Roles, decisions, events, configuration as code, and the libraries that check tokens.
#![expect(clippy::indexing_slicing, reason = "a test may stop at the first surprise")]

mod as_code;
mod decisions;
mod events;
mod libraries;
mod sites;
mod tokens;
mod world;
