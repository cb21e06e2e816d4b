//! Resolves the names in a filter to the attributes of a resource type.

use serde_json::{Map, Value};

use super::FilterError;
use super::eval::{Comparand, moment};
use super::syntax::{Literal, Op, Syntax};
use crate::path::{self, Named, PathError, Place, cut};
use crate::schema::{Attribute, Kind, ResourceType};

/// The attribute or sub-attribute that a comparison refers to.
#[derive(Clone, Debug)]
pub struct Term {
    /// The attribute; `None` inside a value path (`emails[...]`), which is evaluated against one value at a time.
    pub(crate) place: Option<Place>,
    /// The sub-attribute; `None` for the attribute itself.
    pub(crate) sub: Option<&'static Attribute>,
}

impl Term {
    /// Returns the attribute or sub-attribute whose type determines how values are compared.
    pub(super) fn attribute(&self) -> Option<&'static Attribute> {
        self.sub.or_else(|| self.place.as_ref().map(|place| place.attribute))
    }
}

/// A filter whose attributes exist, and whose values have the right types.
#[derive(Clone, Debug)]
pub enum Filter {
    /// Matches if all operands match.
    And(Vec<Self>),
    /// Matches if any operand matches.
    Or(Vec<Self>),
    /// Matches if the operand does not.
    Not(Box<Self>),
    /// Compares an attribute with a value.
    Compare(Term, Op, Comparand),
    /// Matches if the attribute has a value.
    Present(Term),
    /// A value path: some value of the attribute matches the whole inner filter.
    Within(Place, Box<Self>),
    /// Matches nothing: the filter refers to an attribute that this resource type does not have.
    Never,
}

impl Filter {
    /// Resolves the attribute names in a parsed filter.
    ///
    /// # Errors
    /// See [`FilterError`].
    pub fn resolve(syntax: &Syntax, kind: &ResourceType) -> Result<Self, FilterError> {
        Resolver { kind, within: None, lenient: false }.filter(syntax)
    }

    /// Resolves a filter for a search over several resource types: an attribute that this type lacks is treated as
    /// having no value (RFC 7644 §3.4.2.1).
    ///
    /// # Errors
    /// See [`FilterError`].
    pub(crate) fn resolve_any(syntax: &Syntax, kind: &ResourceType) -> Result<Self, FilterError> {
        Resolver { kind, within: None, lenient: true }.filter(syntax)
    }

    /// Resolves the inner filter of a value path, whose names are sub-attributes of `attribute`.
    ///
    /// # Errors
    /// See [`FilterError`].
    pub fn resolve_within(
        syntax: &Syntax,
        kind: &ResourceType,
        attribute: &'static Attribute,
    ) -> Result<Self, FilterError> {
        Resolver { kind, within: Some(attribute), lenient: false }.filter(syntax)
    }

    /// Returns the value that the inner filter of a value path describes, if the filter consists only of equalities
    /// joined by `and`: `type eq "work" and primary eq true`.
    #[must_use]
    pub fn as_value(&self) -> Option<Map<String, Value>> {
        match self {
            Self::And(all) => {
                let mut out = Map::new();
                for one in all {
                    for (name, value) in one.as_value()? {
                        if out.insert(name, value).is_some() {
                            return None;
                        }
                    }
                }
                Some(out)
            }
            Self::Compare(Term { place: None, sub: Some(sub) }, Op::Eq, wanted) => {
                Some(Map::from_iter([(sub.name.to_owned(), wanted.as_value()?)]))
            }
            _ => None,
        }
    }

    /// Returns whether this inner filter of a value path refers to the given sub-attribute.
    #[must_use]
    pub fn looks_at(&self, name: &str) -> bool {
        match self {
            Self::And(all) | Self::Or(all) => all.iter().any(|one| one.looks_at(name)),
            Self::Not(one) | Self::Within(_, one) => one.looks_at(name),
            Self::Compare(term, ..) | Self::Present(term) => term.sub.is_some_and(|sub| sub.name == name),
            Self::Never => false,
        }
    }

    /// Appends every attribute that the filter refers to.
    pub(crate) fn places(&self, out: &mut Vec<Place>) {
        match self {
            Self::And(all) | Self::Or(all) => all.iter().for_each(|one| one.places(out)),
            Self::Not(one) => one.places(out),
            Self::Compare(term, ..) | Self::Present(term) => out.extend(term.place),
            Self::Within(place, _) => out.push(*place),
            Self::Never => {}
        }
    }
}

struct Resolver<'a> {
    kind: &'a ResourceType,
    within: Option<&'static Attribute>,
    lenient: bool,
}

impl Resolver<'_> {
    fn filter(&self, syntax: &Syntax) -> Result<Filter, FilterError> {
        let all = |all: &[Syntax]| all.iter().map(|one| self.filter(one)).collect::<Result<Vec<_>, _>>();
        Ok(match syntax {
            Syntax::And(parts) => Filter::And(all(parts)?),
            Syntax::Or(parts) => Filter::Or(all(parts)?),
            Syntax::Not(one) => Filter::Not(Box::new(self.filter(one)?)),
            Syntax::Present(path) => self.term(path)?.map_or(Filter::Never, Filter::Present),
            Syntax::Compare(path, op, value) => match self.term(path)? {
                Some(term) => compare(term, *op, value)?,
                None => Filter::Never,
            },
            Syntax::Within(path, inner) => {
                let place = match self.term(path)? {
                    Some(Term { place: Some(place), sub: None }) => place,
                    Some(_) => return Err(FilterError::UnknownAttribute(cut(path))),
                    None => return Ok(Filter::Never),
                };
                if place.attribute.subs().is_empty() {
                    return Err(FilterError::WrongType(place.attribute.name));
                }
                let inner =
                    Self { kind: self.kind, within: Some(place.attribute), lenient: self.lenient }.filter(inner)?;
                Filter::Within(place, Box::new(inner))
            }
        })
    }

    fn term(&self, text: &str) -> Result<Option<Term>, FilterError> {
        let found = match self.within {
            Some(attribute) if path::is_name(text) => match attribute.sub(text) {
                Some(sub) => Ok(Term { place: None, sub: Some(sub) }),
                None => Err(PathError::Unknown),
            },
            Some(_) => Err(PathError::Malformed),
            None => match path::resolve(self.kind, text) {
                Ok(Named::Attribute { place, sub }) => Ok(Term { place: Some(place), sub }),
                Ok(Named::Extension(_)) => Err(PathError::Unknown),
                Err(error) => Err(error),
            },
        };
        match found {
            Ok(term) if term.attribute().is_some_and(Attribute::is_secret) => Err(FilterError::Sensitive),
            Ok(term) => Ok(Some(term)),
            Err(PathError::Unknown) if self.lenient => Ok(None),
            Err(_) => Err(FilterError::UnknownAttribute(cut(text))),
        }
    }
}

/// Type-checks a comparison. A complex attribute is compared by its `value` sub-attribute.
fn compare(mut term: Term, op: Op, value: &Literal) -> Result<Filter, FilterError> {
    let Some(mut attribute) = term.attribute() else { return Ok(Filter::Never) };
    let wrong = Err(FilterError::WrongType(attribute.name));
    if *value == Literal::Null {
        return match op {
            Op::Eq => Ok(Filter::Not(Box::new(Filter::Present(term)))),
            Op::Ne => Ok(Filter::Present(term)),
            _ => wrong,
        };
    }
    if let (Kind::Complex(_), None) = (attribute.kind, term.sub) {
        let Some(value) = attribute.sub("value") else { return wrong };
        term.sub = Some(value);
        attribute = value;
    }
    let wanted = match (attribute.kind, value) {
        (Kind::String | Kind::Reference(_), Literal::String(text)) => Comparand::text(attribute, text),
        (Kind::Boolean, Literal::Boolean(value)) if matches!(op, Op::Eq | Op::Ne) => Comparand::Boolean(*value),
        // Some clients send booleans as strings: `roles[primary eq "True"]`.
        (Kind::Boolean, Literal::String(text)) if matches!(op, Op::Eq | Op::Ne) => {
            let is = |word: &str| text.eq_ignore_ascii_case(word);
            if !is("true") && !is("false") {
                return wrong;
            }
            Comparand::Boolean(is("true"))
        }
        (Kind::DateTime, Literal::String(text)) if !matches!(op, Op::Co | Op::Sw | Op::Ew) => {
            let Some(moment) = moment(text) else { return wrong };
            Comparand::Moment(moment)
        }
        _ => return wrong,
    };
    Ok(Filter::Compare(term, op, wanted))
}
