//! Selects the FQANs of an attribute certificate, and their order.

use std::collections::BTreeSet;

use super::fqan::{Fqan, FqanKind};

/// The groups and roles that a client requests.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FqanRequest {
    /// The requested FQANs, in the requested order and as the client spells them.
    pub fqans: Vec<String>,
    /// Whether all groups and roles are requested.
    pub all: bool,
    /// FQANs that go first if they are included at all. Listing one here does not request it.
    pub order: Vec<String>,
    /// The groups and roles in the attribute certificates of the client's proxy; `None` if it has none. A renewed
    /// certificate contains no others, unless the VO allows that.
    pub proxy_fqans: Option<BTreeSet<Fqan>>,
}

/// Selects from a user's FQANs, which are sorted by group: first those requested, then all compulsory groups. Sites
/// treat the first one as primary.
///
/// # Errors
/// Returns the text of a requested FQAN that the user does not have.
pub(super) fn select<'a>(user_fqans: &'a [(Fqan, FqanKind)], request: &FqanRequest) -> Result<Vec<&'a Fqan>, String> {
    let mut selected = Vec::new();
    let mut seen = BTreeSet::new();
    let mut add = |fqan: &'a Fqan| {
        if seen.insert(fqan) {
            selected.push(fqan);
        }
    };
    for text in &request.fqans {
        let requested = Fqan::parse(text).map_err(|_| text.clone())?;
        let mut matching = user_fqans.iter().map(|(fqan, _)| fqan).filter(|fqan| fqan.matches(&requested)).peekable();
        if matching.peek().is_none() {
            return Err(text.clone());
        }
        matching.for_each(&mut add);
    }
    let kinds: &[FqanKind] =
        if request.all { &[FqanKind::Compulsory, FqanKind::Optional, FqanKind::Role] } else { &[FqanKind::Compulsory] };
    for kind in kinds {
        user_fqans.iter().filter(|(_, fqan_kind)| fqan_kind == kind).for_each(|(fqan, _)| add(fqan));
    }
    let mut first: Vec<&Fqan> = Vec::new();
    for requested in request.order.iter().filter_map(|text| Fqan::parse(text).ok()) {
        let matched = selected.iter().filter(|fqan| fqan.matches(&requested) && !first.contains(*fqan)).copied();
        first.extend(matched.collect::<Vec<_>>());
    }
    let rest: Vec<&Fqan> = selected.into_iter().filter(|fqan| !first.contains(fqan)).collect();
    first.extend(rest);
    Ok(first)
}
