//! What an operation answers, and the OpenAPI document that comes from the types which operations take and answer with.

mod answer;
mod document;

pub use answer::Answer;
pub use document::{Described, Document};
