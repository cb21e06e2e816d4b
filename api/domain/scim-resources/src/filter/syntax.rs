//! The syntax tree of a filter.

use std::fmt;

/// A comparison operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CompareOp {
    Eq,
    Ne,
    Co,
    Sw,
    Ew,
    Gt,
    Ge,
    Lt,
    Le,
}

impl CompareOp {
    const ALL: [Self; 9] = [Self::Eq, Self::Ne, Self::Co, Self::Sw, Self::Ew, Self::Gt, Self::Ge, Self::Lt, Self::Le];

    const fn name(self) -> &'static str {
        match self {
            Self::Eq => "eq",
            Self::Ne => "ne",
            Self::Co => "co",
            Self::Sw => "sw",
            Self::Ew => "ew",
            Self::Gt => "gt",
            Self::Ge => "ge",
            Self::Lt => "lt",
            Self::Le => "le",
        }
    }

    /// Parses an operator, ignoring case.
    pub(super) fn parse(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|op| op.name().eq_ignore_ascii_case(word))
    }
}

/// A literal value in a filter.
#[derive(Clone, Debug, PartialEq)]
pub enum Literal {
    /// A string.
    String(String),
    /// A number. No attribute is numeric.
    Number(serde_json::Number),
    /// A boolean.
    Boolean(bool),
    /// `null`.
    Null,
}

/// A parsed filter whose attribute names have not been resolved. Never deeper than [`crate::limits::MAX_FILTER_DEPTH`].
#[derive(Clone, Debug, PartialEq)]
pub enum FilterExpr {
    /// A conjunction of at least two operands.
    And(Vec<Self>),
    /// A disjunction of at least two operands.
    Or(Vec<Self>),
    /// A negation.
    Not(Box<Self>),
    /// A comparison.
    Compare(String, CompareOp, Literal),
    /// A presence test (`pr`).
    Present(String),
    /// A value path: one value of the attribute must match the whole inner filter.
    ValuePath(String, Box<Self>),
}

impl fmt::Display for Literal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::String(text) => serde_json::Value::from(text.as_str()).fmt(f),
            Self::Number(number) => number.fmt(f),
            Self::Boolean(value) => value.fmt(f),
            Self::Null => f.write_str("null"),
        }
    }
}

impl fmt::Display for FilterExpr {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let join = |f: &mut fmt::Formatter<'_>, operands: &[Self], word: &str| {
            for (index, operand) in operands.iter().enumerate() {
                if index > 0 {
                    write!(f, " {word} ")?;
                }
                match operand {
                    Self::And(_) | Self::Or(_) => write!(f, "({operand})")?,
                    _ => operand.fmt(f)?,
                }
            }
            Ok(())
        };
        match self {
            Self::And(operands) => join(f, operands, "and"),
            Self::Or(operands) => join(f, operands, "or"),
            Self::Not(operand) => write!(f, "not ({operand})"),
            Self::Compare(path, op, value) => write!(f, "{path} {} {value}", op.name()),
            Self::Present(path) => write!(f, "{path} pr"),
            Self::ValuePath(path, operand) => write!(f, "{path}[{operand}]"),
        }
    }
}
