//! Chooses the FQANs of a certificate, and their order.

use std::collections::BTreeSet;

use super::fqan::{Fqan, Kind};

/// The groups and roles that a client asks for.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Asked {
    /// FQANs, in the order in which they are wanted, as the client spells them.
    pub fqans: Vec<String>,
    /// Whether every group and role is wanted.
    pub all: bool,
    /// FQANs that go first if they are told at all. Naming one here does not ask for it.
    pub order: Vec<String>,
    /// The groups and roles in the attribute certificates of the client's proxy; `None`: it has none. Without the VO's
    /// permission a renewed certificate has no others.
    pub held: Option<BTreeSet<Fqan>>,
}

/// Chooses from what somebody has, which is sorted by group: what was asked for, then all compulsory groups. Sites take the
/// first one as primary.
///
/// # Errors
/// The text that was asked for, and is not theirs.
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
