//! Selects the FQANs of an attribute certificate, and their order.

use std::collections::BTreeSet;

use super::fqan::{Fqan, Kind};

/// The groups and roles that a client requests.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Asked {
    /// The requested FQANs, in the requested order and as the client spells them.
    pub fqans: Vec<String>,
    /// Whether all groups and roles are requested.
    pub all: bool,
    /// FQANs that go first if they are included at all. Listing one here does not request it.
    pub order: Vec<String>,
    /// The groups and roles in the attribute certificates of the client's proxy; `None` if it has none. A renewed
    /// certificate contains no others, unless the VO allows that.
    pub held: Option<BTreeSet<Fqan>>,
}

/// Selects from a user's FQANs, which are sorted by group: first those requested, then all compulsory groups. Sites
/// treat the first one as primary.
///
/// # Errors
/// Returns the text of a requested FQAN that the user does not have.
pub(super) fn select<'a>(theirs: &'a [(Fqan, Kind)], asked: &Asked) -> Result<Vec<&'a Fqan>, String> {
    let (mut chosen, mut seen) = (Vec::new(), BTreeSet::new());
    let mut add = |fqan: &'a Fqan| {
        if seen.insert(fqan) {
            chosen.push(fqan);
        }
    };
    for text in &asked.fqans {
        let wanted = Fqan::parse(text).map_err(|_| text.clone())?;
        let mut answering = theirs.iter().map(|(fqan, _)| fqan).filter(|fqan| fqan.answers(&wanted)).peekable();
        if answering.peek().is_none() {
            return Err(text.clone());
        }
        answering.for_each(&mut add);
    }
    let kinds: &[Kind] = if asked.all { &[Kind::Compulsory, Kind::Optional, Kind::Role] } else { &[Kind::Compulsory] };
    for kind in kinds {
        theirs.iter().filter(|(_, of)| of == kind).for_each(|(fqan, _)| add(fqan));
    }
    let mut first: Vec<&Fqan> = Vec::new();
    for wanted in asked.order.iter().filter_map(|text| Fqan::parse(text).ok()) {
        let named = chosen.iter().filter(|fqan| fqan.answers(&wanted) && !first.contains(*fqan)).copied();
        first.extend(named.collect::<Vec<_>>());
    }
    let rest: Vec<&Fqan> = chosen.into_iter().filter(|fqan| !first.contains(fqan)).collect();
    first.extend(rest);
    Ok(first)
}
