//! The `act` claim (RFC 8693 §4.1), which identifies the actors for the token's subject. Each actor contains the
//! previous one; the latest is outermost.

use serde_json::{Value, json};

use super::verify::AccessClaims;

/// The name of the claim.
pub(super) const ACT: &str = "act";
/// Maximum number of actors in a token. Each is a service that received a token from the previous one; longer chains
/// are loops.
pub const MAX_ACTORS: usize = 4;

/// Builds the claim from actors listed latest first. Returns `None` if there are none.
pub(super) fn build_claim(actors: &[String]) -> Option<Value> {
    actors.iter().rev().fold(None, |previous, actor| {
        let mut act = json!({ "sub": actor });
        if let (Some(members), Some(previous)) = (act.as_object_mut(), previous) {
            members.insert(ACT.to_owned(), previous);
        }
        Some(act)
    })
}

/// Returns a token's actors, latest first.
#[must_use]
pub fn parse_actors(claims: &AccessClaims) -> Vec<String> {
    let first = claims.other_claims.get(ACT);
    let chain = std::iter::successors(first, |act| act.get(ACT)).take(MAX_ACTORS + 1);
    chain.filter_map(|act| act.get("sub")?.as_str().map(str::to_owned)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_latest_actor_is_outermost() {
        let actors = ["fts", "rucio"].map(str::to_owned);
        assert_eq!(build_claim(&actors), Some(json!({"sub": "fts", "act": {"sub": "rucio"}})));
        assert_eq!(build_claim(&[]), None);
    }
}
