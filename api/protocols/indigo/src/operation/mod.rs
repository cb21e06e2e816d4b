//! Operations, declared with their request and response types, from which the OpenAPI document is generated.

mod response;
mod call;
mod pagination;
mod table;

pub(crate) use response::{EmptyResponse, CreatedResponse, ScimResponse, RedirectResponse};
pub(crate) use call::{IamCall, MemberCall};
pub(crate) use pagination::{ListResponse, PageRange, DEFAULT_PAGE_SIZE, load_each};
pub(crate) use table::{Operation, OperationTable};
