//! RSA keys used with several algorithms. Clients look for a key of the algorithm that they expect, so the key set
//! lists an RSA key once for each algorithm that a client of the realm has chosen, each time with a different ID.

use raft_store_core::AbortError;
use serde_json::{Map, Value};

use super::record::SigningAlg;
use crate::clients::client::IdTokenAlg;
use crate::ids::Kid;

/// Formats the ID of a key that is used with an algorithm other than its own.
pub(super) fn format_kid(kid: &Kid, alg: IdTokenAlg) -> String {
    format!("{kid}-{}", alg.name().to_ascii_lowercase())
}

/// Parses such an ID into the base key's ID and the algorithm.
pub(super) fn parse_kid(kid: &Kid) -> Option<(Kid, IdTokenAlg)> {
    let (base, alg) = kid.as_str().rsplit_once('-')?;
    let alg = IdTokenAlg::from_name(&alg.to_ascii_uppercase()).filter(|alg| alg.is_rsa_variant())?;
    Some((Kid::parse(base).ok()?, alg))
}

/// Renders the public key with the variant's ID and algorithm.
pub(super) fn render_jwk(kid: &Kid, public_jwk: &str, alg: IdTokenAlg) -> Result<String, AbortError> {
    let mut members: Map<String, Value> =
        serde_json::from_str(public_jwk).map_err(|_| AbortError::corrupt("public key"))?;
    members.insert("kid".to_owned(), format_kid(kid, alg).into());
    members.insert("alg".to_owned(), alg.name().into());
    Ok(Value::Object(members).to_string())
}

impl IdTokenAlg {
    /// Returns whether this is an algorithm other than RS256 that uses the realm's RSA key.
    #[must_use]
    pub const fn is_rsa_variant(self) -> bool {
        matches!(self, Self::Rs384 | Self::Rs512 | Self::Ps256 | Self::Ps384 | Self::Ps512)
    }

    /// Returns whether the algorithm signs with the client's secret.
    #[must_use]
    pub const fn needs_secret(self) -> bool {
        matches!(self, Self::Hs256 | Self::Hs384 | Self::Hs512)
    }

    /// Returns the algorithm of the realm key that signs, or `None` if the client's secret signs.
    #[must_use]
    pub const fn signing_alg(self) -> Option<SigningAlg> {
        match self {
            Self::Es256 => Some(SigningAlg::Es256),
            Self::Rs256 | Self::Rs384 | Self::Rs512 | Self::Ps256 | Self::Ps384 | Self::Ps512 => {
                Some(SigningAlg::Rs256)
            }
            Self::EdDsa => Some(SigningAlg::EdDsa),
            Self::Hs256 | Self::Hs384 | Self::Hs512 => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn variant_kid_round_trips() {
        let kid = Kid::parse("rs256-00ff").unwrap();
        let variant_kid = Kid::parse(&format_kid(&kid, IdTokenAlg::Ps256)).unwrap();
        assert_eq!(variant_kid.as_str(), "rs256-00ff-ps256");
        assert_eq!(parse_kid(&variant_kid), Some((kid.clone(), IdTokenAlg::Ps256)));
        assert_eq!(parse_kid(&kid), None);
        assert_eq!(parse_kid(&Kid::parse("rsa1-rs256").unwrap()), None, "the key's own algorithm has no variant id");
    }
}
