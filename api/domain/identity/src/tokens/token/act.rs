//! The claim `act` (RFC 8693 §4.1): who acts for the token's subject. Each actor contains the one before; the latest is
//! outermost.

use serde_json::{Value, json};

use super::claims::AccessClaims;

/// The claim.
pub(super) const ACT: &str = "act";
/// Actors that a token names. Each is a service that was sent a token by the one before; longer chains are loops.
pub const MAX_ACTORS: usize = 4;

/// The claim that names these, the latest first; none of nobody.
pub(super) fn claim(actors: &[String]) -> Option<Value> {
    actors.iter().rev().fold(None, |before, actor| {
        let mut act = json!({ "sub": actor });
        if let (Some(members), Some(before)) = (act.as_object_mut(), before) {
            members.insert(ACT.to_owned(), before);
        }
        Some(act)
    })
}

/// Those that a token names, the latest first.
#[must_use]
pub fn actors(claims: &AccessClaims) -> Vec<String> {
    let first = claims.rest.get(ACT);
    let chain = std::iter::successors(first, |act| act.get(ACT)).take(MAX_ACTORS + 1);
    chain.filter_map(|act| act.get("sub")?.as_str().map(str::to_owned)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_latest_actor_is_outermost() {
        let actors = ["fts", "rucio"].map(str::to_owned);
        assert_eq!(claim(&actors), Some(json!({"sub": "fts", "act": {"sub": "rucio"}})));
        assert_eq!(claim(&[]), None);
    }
}
