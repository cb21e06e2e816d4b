//! OpenID Federation: fetching trust chains, for clients that come to us and for providers to which we go.

mod member;
mod resolver;

pub use member::{NoMember, meet, register};

pub(crate) use resolver::{Resolver, Wanted};
