//! Evaluates filters on the few fields that the in-memory lists keep for each resource ([`woad_identity::listing`]), so
//! that the record itself need not be read.

use woad_identity::listing::{ListField, RANGE_FILTER_FIELDS, RowFields, encode_timestamp};

use super::eval::Comparand;
use super::resolve::{Filter, FilterTerm};
use super::syntax::CompareOp;
use crate::path::AttributeSlot;
use crate::schema::Attribute;

/// A condition on the in-memory fields, derived from a filter. Every resource that matches the filter satisfies the
/// condition.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Prefilter {
    condition: Condition,
    /// Whether the converse also holds: every resource that satisfies the condition matches the filter. If not, the
    /// record must be read to decide.
    pub(crate) is_exact: bool,
}

#[derive(Clone, Debug, PartialEq)]
enum Condition {
    All(Vec<Self>),
    Any(Vec<Self>),
    Not(Box<Self>),
    Compare(ListField, CompareOp, Vec<u8>),
    Present(ListField),
}

/// Returns the in-memory field that holds an attribute's values.
pub(crate) fn list_field(slot: &AttributeSlot, sub: Option<&Attribute>) -> Option<ListField> {
    if slot.extension.is_some() {
        return None;
    }
    Some(match (slot.attribute.name, sub.map(|sub| sub.name)) {
        ("userName", None) => ListField::UserName,
        ("displayName", None) => ListField::DisplayName,
        ("name", Some("formatted")) => ListField::FormattedName,
        ("name", Some("familyName")) => ListField::FamilyName,
        ("name", Some("givenName")) => ListField::GivenName,
        ("emails", Some("value")) => ListField::Email,
        ("active", None) => ListField::Active,
        ("meta", Some("created")) => ListField::Created,
        ("meta", Some("lastModified")) => ListField::Modified,
        _ => return None,
    })
}

impl Prefilter {
    /// Derives the condition from a filter. Returns `None` if the in-memory fields cannot narrow the search.
    pub(crate) fn from_filter(filter: &Filter) -> Option<Self> {
        let exact_prefilter = |condition| Some(Self { condition, is_exact: true });
        match filter {
            Filter::And(operands) => {
                let prefilters: Vec<Self> = operands.iter().filter_map(Self::from_filter).collect();
                let is_exact =
                    prefilters.len() == operands.len() && prefilters.iter().all(|prefilter| prefilter.is_exact);
                let conditions: Vec<_> = prefilters.into_iter().map(|prefilter| prefilter.condition).collect();
                (!conditions.is_empty()).then_some(Self { condition: Condition::All(conditions), is_exact })
            }
            Filter::Or(operands) => {
                let prefilters: Vec<Self> = operands.iter().map(Self::from_filter).collect::<Option<_>>()?;
                let is_exact = prefilters.iter().all(|prefilter| prefilter.is_exact);
                Some(Self {
                    condition: Condition::Any(prefilters.into_iter().map(|prefilter| prefilter.condition).collect()),
                    is_exact,
                })
            }
            Filter::Not(negated) => {
                let prefilter = Self::from_filter(negated).filter(|prefilter| prefilter.is_exact)?;
                exact_prefilter(Condition::Not(Box::new(prefilter.condition)))
            }
            Filter::Compare(FilterTerm { slot: Some(slot), sub_attribute: sub }, op, operand) => {
                exact_prefilter(build_comparison(list_field(slot, *sub)?, *op, operand)?)
            }
            // An email entry without a value does not count as present.
            Filter::Present(FilterTerm { slot: Some(slot), sub_attribute: None }) if slot.is_core("emails") => {
                exact_prefilter(Condition::Present(ListField::Email))
            }
            Filter::Present(FilterTerm { slot: Some(slot), sub_attribute: sub }) => {
                exact_prefilter(Condition::Present(list_field(slot, *sub)?))
            }
            Filter::ValuePath(slot, inner) => {
                // If one value passes a comparison, so does the attribute. The converse is not exact, because a
                // different value may pass each comparison.
                let condition = value_condition(slot, inner)?;
                Some(Self { condition, is_exact: false })
            }
            Filter::Never => exact_prefilter(Condition::Any(Vec::new())),
            Filter::Compare(..) | Filter::Present(_) => None,
        }
    }

    /// Returns whether a resource satisfies the condition.
    pub(crate) fn matches(&self, fields: RowFields<'_>) -> bool {
        self.condition.matches(fields)
    }

    /// Returns a substring that every matching resource has in one of its names or email addresses, so that other
    /// resources can be skipped quickly.
    pub(crate) fn required_text(&self) -> Option<&[u8]> {
        self.condition.required_text()
    }

    /// Returns the range of values that the condition selects, if it is a single comparison on a field that the lists
    /// are sorted by and the matching values are contiguous.
    pub(crate) fn key_range(&self) -> Option<KeyRange> {
        let Condition::Compare(field, op, value) = &self.condition else { return None };
        let bound_before = || KeyBound::before(value);
        let bound_after = || KeyBound { value: Some(value.clone()), is_after: true };
        let (start, end) = match op {
            CompareOp::Eq => (bound_before(), bound_after()),
            // UTF-8 never contains the byte 0xff, so this bound is after every string that starts with `value`.
            CompareOp::Sw => (bound_before(), KeyBound::before(&[value.as_slice(), &[0xff]].concat())),
            CompareOp::Gt => (bound_after(), KeyBound::END),
            CompareOp::Ge => (bound_before(), KeyBound::END),
            CompareOp::Lt => (KeyBound::before(&[]), bound_before()),
            CompareOp::Le => (KeyBound::before(&[]), bound_after()),
            CompareOp::Ne | CompareOp::Co | CompareOp::Ew => return None,
        };
        (self.is_exact && RANGE_FILTER_FIELDS.contains(field)).then_some(KeyRange { field: *field, start, end })
    }
}

/// A position in the sort order of a field's values. Resources without a value come last.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct KeyBound {
    /// The value at the bound; `None` is after all values.
    pub(crate) value: Option<Vec<u8>>,
    /// Whether the position is after the resources with this value, rather than before them.
    pub(crate) is_after: bool,
}

impl KeyBound {
    /// The position after all values.
    const END: Self = Self { value: None, is_after: false };

    fn before(value: &[u8]) -> Self {
        Self { value: Some(value.to_vec()), is_after: false }
    }
}

/// A contiguous range of a field's values.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct KeyRange {
    pub(crate) field: ListField,
    pub(crate) start: KeyBound,
    pub(crate) end: KeyBound,
}

impl Condition {
    fn matches(&self, fields: RowFields<'_>) -> bool {
        match self {
            Self::All(operands) => operands.iter().all(|operand| operand.matches(fields)),
            Self::Any(operands) => operands.iter().any(|operand| operand.matches(fields)),
            Self::Not(inner) => !inner.matches(fields),
            Self::Compare(field, op, operand) => fields.values(*field).any(|value| bytes_match(value, *op, operand)),
            Self::Present(field) => fields.first(*field).is_some(),
        }
    }

    fn required_text(&self) -> Option<&[u8]> {
        match self {
            // All of these substrings must occur, and the longest is likely to be the rarest.
            Self::All(operands) => operands.iter().filter_map(Self::required_text).max_by_key(|text| text.len()),
            // Usable only if all branches require the same substring, as when a search box looks for it in several
            // attributes.
            Self::Any(operands) => {
                let first = operands.first()?.required_text()?;
                operands.iter().all(|operand| operand.required_text() == Some(first)).then_some(first)
            }
            Self::Compare(ListField::Active | ListField::Created | ListField::Modified, ..) => None,
            Self::Compare(_, CompareOp::Eq | CompareOp::Co | CompareOp::Sw | CompareOp::Ew, text) => Some(text),
            Self::Not(_) | Self::Compare(..) | Self::Present(_) => None,
        }
    }
}

/// Returns a comparison that some value of this attribute must pass to match the inner filter.
fn value_condition(slot: &AttributeSlot, inner: &Filter) -> Option<Condition> {
    match inner {
        Filter::And(operands) => operands.iter().find_map(|operand| value_condition(slot, operand)),
        Filter::Compare(FilterTerm { slot: None, sub_attribute: Some(sub) }, op, operand) if *op != CompareOp::Ne => {
            build_comparison(list_field(slot, Some(sub))?, *op, operand)
        }
        _ => None,
    }
}

fn build_comparison(field: ListField, op: CompareOp, operand: &Comparand) -> Option<Condition> {
    if op == CompareOp::Ne {
        return build_comparison(field, CompareOp::Eq, operand).map(|equal| Condition::Not(Box::new(equal)));
    }
    Some(match operand {
        Comparand::Folded { folded, .. } => Condition::Compare(field, op, folded.clone().into_bytes()),
        Comparand::Boolean(value) => Condition::Compare(field, op, vec![if *value { b'1' } else { b'0' }]),
        Comparand::Timestamp(time) => {
            let nanos = time.unix_timestamp_nanos();
            let ms = u64::try_from(nanos.div_euclid(1_000_000)).ok()?;
            let rest = nanos.rem_euclid(1_000_000);
            // The lists keep whole milliseconds. Round a timestamp between two of them down, and adjust the operator to
            // match.
            let op = match op {
                _ if rest == 0 => op,
                CompareOp::Eq => return Some(Condition::Any(Vec::new())),
                CompareOp::Ge => CompareOp::Gt,
                CompareOp::Lt => CompareOp::Le,
                op => op,
            };
            Condition::Compare(field, op, encode_timestamp(ms).to_vec())
        }
        Comparand::Exact(_) => return None,
    })
}

fn bytes_match(value: &[u8], op: CompareOp, operand: &[u8]) -> bool {
    match op {
        CompareOp::Eq => value == operand,
        CompareOp::Ne => value != operand,
        CompareOp::Co => operand.is_empty() || value.windows(operand.len()).any(|part| part == operand),
        CompareOp::Sw => value.starts_with(operand),
        CompareOp::Ew => value.ends_with(operand),
        CompareOp::Gt => value > operand,
        CompareOp::Ge => value >= operand,
        CompareOp::Lt => value < operand,
        CompareOp::Le => value <= operand,
    }
}
