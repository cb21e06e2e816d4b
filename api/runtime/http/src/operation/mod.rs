//! Operation responses, and the OpenAPI document generated from the operations' request and response types.

mod response;
mod openapi;

pub use response::OperationResponse;
pub use openapi::{OperationSpec, OpenApiDocument};
