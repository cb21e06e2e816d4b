//! Filters (RFC 7644 §3.4.2.2): text is parsed into a [`FilterExpr`], which is resolved against a resource type's
//! attributes into a [`Filter`].

mod eval;
mod index;
mod lexer;
mod parser;
mod prefilter;
mod resolve;
mod syntax;

#[cfg(test)]
mod tests;

pub use eval::fold_case;
pub(crate) use eval::parse_timestamp;
pub(crate) use index::referenced_member_ids;
pub use index::{IndexLookup, index_lookups};
pub use parser::{parse, parse_value_path};
pub(crate) use prefilter::{KeyBound, KeyRange, Prefilter, list_field};
pub use resolve::Filter;
pub use syntax::FilterExpr;

/// The reason that a filter was rejected.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FilterError {
    /// Longer than [`crate::limits::MAX_FILTER_BYTES`].
    #[error("the filter is longer than 8192 bytes")]
    TooLong,
    /// Deeper than [`crate::limits::MAX_FILTER_DEPTH`].
    #[error("the filter is more than 32 levels deep")]
    TooDeep,
    /// More comparisons than [`crate::limits::MAX_FILTER_TERMS`].
    #[error("the filter has more than 64 comparisons")]
    TooManyTerms,
    /// The filter does not follow the grammar; holds the byte offset of the error.
    #[error("the filter is malformed at byte {0}")]
    Syntax(usize),
    /// The filter names an attribute that does not exist.
    #[error("the filter refers to the unknown attribute {0}")]
    UnknownAttribute(String),
    /// The operator or the value does not match the attribute's type.
    #[error("the operator or the value does not match the type of the attribute {0}")]
    WrongType(&'static str),
    /// The filter refers to a secret attribute.
    #[error("the attribute is secret and cannot be queried")]
    Sensitive,
}
