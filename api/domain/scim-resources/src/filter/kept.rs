//! Evaluates filters on the few fields that the in-memory lists keep for each resource ([`woad_identity::listing`]), so
//! that the record itself need not be read.

use woad_identity::listing::{Field, Fields, ORDERS, moment};

use super::eval::Comparand;
use super::resolve::{Filter, Term};
use super::syntax::Op;
use crate::path::Place;
use crate::schema::Attribute;

/// A condition on the in-memory fields, derived from a filter. Every resource that matches the filter satisfies the
/// condition.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Test {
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
    Compare(Field, Op, Vec<u8>),
    Present(Field),
}

/// Returns the in-memory field that holds an attribute's values.
pub(crate) fn field(place: &Place, sub: Option<&Attribute>) -> Option<Field> {
    if place.extension.is_some() {
        return None;
    }
    Some(match (place.attribute.name, sub.map(|sub| sub.name)) {
        ("userName", None) => Field::UserName,
        ("displayName", None) => Field::DisplayName,
        ("name", Some("formatted")) => Field::FormattedName,
        ("name", Some("familyName")) => Field::FamilyName,
        ("name", Some("givenName")) => Field::GivenName,
        ("emails", Some("value")) => Field::Email,
        ("active", None) => Field::Active,
        ("meta", Some("created")) => Field::Created,
        ("meta", Some("lastModified")) => Field::Modified,
        _ => return None,
    })
}

impl Test {
    /// Derives the condition from a filter. Returns `None` if the in-memory fields cannot narrow the search.
    pub(crate) fn of(filter: &Filter) -> Option<Self> {
        let exactly = |condition| Some(Self { condition, is_exact: true });
        match filter {
            Filter::And(all) => {
                let tests: Vec<Self> = all.iter().filter_map(Self::of).collect();
                let is_exact = tests.len() == all.len() && tests.iter().all(|test| test.is_exact);
                let conditions: Vec<_> = tests.into_iter().map(|test| test.condition).collect();
                (!conditions.is_empty()).then_some(Self { condition: Condition::All(conditions), is_exact })
            }
            Filter::Or(all) => {
                let tests: Vec<Self> = all.iter().map(Self::of).collect::<Option<_>>()?;
                let is_exact = tests.iter().all(|test| test.is_exact);
                Some(Self {
                    condition: Condition::Any(tests.into_iter().map(|test| test.condition).collect()),
                    is_exact,
                })
            }
            Filter::Not(one) => {
                let test = Self::of(one).filter(|test| test.is_exact)?;
                exactly(Condition::Not(Box::new(test.condition)))
            }
            Filter::Compare(Term { place: Some(place), sub }, op, wanted) => {
                exactly(compare(field(place, *sub)?, *op, wanted)?)
            }
            // An email entry without a value does not count as present.
            Filter::Present(Term { place: Some(place), sub: None }) if place.is("emails") => {
                exactly(Condition::Present(Field::Email))
            }
            Filter::Present(Term { place: Some(place), sub }) => exactly(Condition::Present(field(place, *sub)?)),
            Filter::Within(place, inner) => {
                // If one value passes a comparison, so does the attribute. The converse is not exact, because a
                // different value may pass each comparison.
                let condition = of_value(place, inner)?;
                Some(Self { condition, is_exact: false })
            }
            Filter::Never => exactly(Condition::Any(Vec::new())),
            Filter::Compare(..) | Filter::Present(_) => None,
        }
    }

    /// Returns whether a resource satisfies the condition.
    pub(crate) fn holds(&self, fields: Fields<'_>) -> bool {
        self.condition.holds(fields)
    }

    /// Returns a substring that every matching resource has in one of its names or email addresses, so that other
    /// resources can be skipped quickly.
    pub(crate) fn text(&self) -> Option<&[u8]> {
        self.condition.text()
    }

    /// Returns the range of values that the condition selects, if it is a single comparison on a field that the lists
    /// are sorted by and the matching values are contiguous.
    pub(crate) fn span(&self) -> Option<Span> {
        let Condition::Compare(field, op, value) = &self.condition else { return None };
        let (before, behind) = (|| Limit::before(value), || Limit { value: Some(value.clone()), is_behind: true });
        let (start, end) = match op {
            Op::Eq => (before(), behind()),
            // UTF-8 never contains the byte 0xff, so this bound is after every string that starts with `value`.
            Op::Sw => (before(), Limit::before(&[value.as_slice(), &[0xff]].concat())),
            Op::Gt => (behind(), Limit::END),
            Op::Ge => (before(), Limit::END),
            Op::Lt => (Limit::before(&[]), before()),
            Op::Le => (Limit::before(&[]), behind()),
            Op::Ne | Op::Co | Op::Ew => return None,
        };
        (self.is_exact && ORDERS.contains(field)).then_some(Span { field: *field, start, end })
    }
}

/// A position in the sort order of a field's values. Resources without a value come last.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Limit {
    /// The value at the bound; `None` is after all values.
    pub(crate) value: Option<Vec<u8>>,
    /// Whether the position is after the resources with this value, rather than before them.
    pub(crate) is_behind: bool,
}

impl Limit {
    /// The position after all values.
    const END: Self = Self { value: None, is_behind: false };

    fn before(value: &[u8]) -> Self {
        Self { value: Some(value.to_vec()), is_behind: false }
    }
}

/// A contiguous range of a field's values.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Span {
    pub(crate) field: Field,
    pub(crate) start: Limit,
    pub(crate) end: Limit,
}

impl Condition {
    fn holds(&self, fields: Fields<'_>) -> bool {
        match self {
            Self::All(all) => all.iter().all(|one| one.holds(fields)),
            Self::Any(all) => all.iter().any(|one| one.holds(fields)),
            Self::Not(one) => !one.holds(fields),
            Self::Compare(field, op, wanted) => fields.all(*field).any(|value| is(value, *op, wanted)),
            Self::Present(field) => fields.first(*field).is_some(),
        }
    }

    fn text(&self) -> Option<&[u8]> {
        match self {
            // All of these substrings must occur, and the longest is likely to be the rarest.
            Self::All(all) => all.iter().filter_map(Self::text).max_by_key(|text| text.len()),
            // Usable only if all branches require the same substring, as when a search box looks for it in several
            // attributes.
            Self::Any(all) => {
                let first = all.first()?.text()?;
                all.iter().all(|one| one.text() == Some(first)).then_some(first)
            }
            Self::Compare(Field::Active | Field::Created | Field::Modified, ..) => None,
            Self::Compare(_, Op::Eq | Op::Co | Op::Sw | Op::Ew, text) => Some(text),
            Self::Not(_) | Self::Compare(..) | Self::Present(_) => None,
        }
    }
}

/// Returns a comparison that some value of this attribute must pass to match the inner filter.
fn of_value(place: &Place, inner: &Filter) -> Option<Condition> {
    match inner {
        Filter::And(all) => all.iter().find_map(|one| of_value(place, one)),
        Filter::Compare(Term { place: None, sub: Some(sub) }, op, wanted) if *op != Op::Ne => {
            compare(field(place, Some(sub))?, *op, wanted)
        }
        _ => None,
    }
}

fn compare(field: Field, op: Op, wanted: &Comparand) -> Option<Condition> {
    if op == Op::Ne {
        return compare(field, Op::Eq, wanted).map(|equal| Condition::Not(Box::new(equal)));
    }
    Some(match wanted {
        Comparand::Folded { folded, .. } => Condition::Compare(field, op, folded.clone().into_bytes()),
        Comparand::Boolean(value) => Condition::Compare(field, op, vec![if *value { b'1' } else { b'0' }]),
        Comparand::Moment(time) => {
            let nanos = time.unix_timestamp_nanos();
            let (ms, rest) = (u64::try_from(nanos.div_euclid(1_000_000)).ok()?, nanos.rem_euclid(1_000_000));
            // The lists keep whole milliseconds. Round a timestamp between two of them down, and adjust the operator to
            // match.
            let op = match op {
                _ if rest == 0 => op,
                Op::Eq => return Some(Condition::Any(Vec::new())),
                Op::Ge => Op::Gt,
                Op::Lt => Op::Le,
                op => op,
            };
            Condition::Compare(field, op, moment(ms).to_vec())
        }
        Comparand::Exact(_) => return None,
    })
}

fn is(value: &[u8], op: Op, wanted: &[u8]) -> bool {
    match op {
        Op::Eq => value == wanted,
        Op::Ne => value != wanted,
        Op::Co => wanted.is_empty() || value.windows(wanted.len()).any(|part| part == wanted),
        Op::Sw => value.starts_with(wanted),
        Op::Ew => value.ends_with(wanted),
        Op::Gt => value > wanted,
        Op::Ge => value >= wanted,
        Op::Lt => value < wanted,
        Op::Le => value <= wanted,
    }
}
