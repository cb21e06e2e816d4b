//! Operation responses, and the OpenAPI document generated from the operations' request and response types.

mod openapi;
mod response;

pub use openapi::{LazyDocumentText, OpenApiDocument, OperationSpec};
pub use response::OperationResponse;
