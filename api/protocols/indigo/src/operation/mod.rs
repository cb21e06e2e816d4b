//! Operations, declared with their request and response types, from which the OpenAPI document is generated.

mod answer;
mod member;
mod page;
mod table;

pub(crate) use answer::{Empty, Made, Scim, SeeOther};
pub(crate) use member::{Call, MemberCall};
pub(crate) use page::{ListOf, Page, USUAL, each};
pub(crate) use table::{Operation, Operations};
