//! Operations, declared with the types that they take and answer with, from which their OpenAPI document comes.

mod answer;
mod member;
mod page;
mod table;

pub(crate) use answer::{Empty, Made, Scim, SeeOther};
pub(crate) use member::{Call, MemberCall};
pub(crate) use page::{ListOf, Page, USUAL, each};
pub(crate) use table::{Operation, Operations};
