//! Filters (RFC 7644 §3.4.2.2): text to [`Syntax`], and with a resource type's attributes to a [`Filter`].

mod eval;
mod index;
mod kept;
mod lexer;
mod parser;
mod resolve;
mod syntax;

#[cfg(test)]
mod tests;

pub use eval::folded;
pub(crate) use eval::moment;
pub(crate) use index::members_named;
pub use index::{Lookup, lookups};
pub(crate) use kept::{Limit, Span, Test, field};
pub use parser::{parse, parse_value_path};
pub use resolve::Filter;
pub use syntax::Syntax;

/// Why a filter was refused.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FilterError {
    /// Longer than [`crate::limits::MAX_FILTER_BYTES`].
    #[error("the filter has more than 8192 bytes")]
    TooLong,
    /// Deeper than [`crate::limits::MAX_FILTER_DEPTH`].
    #[error("the filter is more than 32 levels deep")]
    TooDeep,
    /// More comparisons than [`crate::limits::MAX_FILTER_TERMS`].
    #[error("the filter has more than 64 comparisons")]
    TooManyTerms,
    /// It does not follow the grammar.
    #[error("the filter is malformed at byte {0}")]
    Syntax(usize),
    /// It names what there is not.
    #[error("the filter asks for {0}, and there is no such attribute")]
    UnknownAttribute(String),
    /// The operator or the value does not fit the attribute.
    #[error("the operator or the value does not fit the attribute {0}")]
    WrongType(&'static str),
    /// It asks for a secret.
    #[error("the attribute can't be asked for")]
    Sensitive,
}
