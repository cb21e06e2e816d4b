//! Operations, declared with their request and response types, from which the OpenAPI document is generated.

mod call;
mod pagination;
mod response;
mod table;

pub(crate) use call::{AuthenticatedCall, IamCall};
pub(crate) use pagination::{DEFAULT_PAGE_SIZE, ListResponse, PageRange, load_each};
pub(crate) use response::{CreatedResponse, EmptyResponse, RedirectResponse, ScimResponse};
pub(crate) use table::{Operation, OperationTable};
