//! OpenID Federation: resolves trust chains, both for clients of this server and for upstream providers.

mod member;
mod resolver;

pub use member::{NoMember, meet, register};

pub(crate) use resolver::{Resolver, Wanted};
