//! Operation responses, and the OpenAPI document generated from the operations' request and response types.

mod answer;
mod document;

pub use answer::Answer;
pub use document::{Described, Document};
