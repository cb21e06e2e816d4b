//! The TLS crypto provider for grid clients.

use ::aws_lc_rs::agreement::{ECDH_P521, EphemeralPrivateKey, PublicKey, UnparsedPublicKey, agree_ephemeral};
use ::aws_lc_rs::rand::SystemRandom;
use rustls::crypto::{ActiveKeyExchange, CryptoProvider, GetRandomFailed, SharedSecret, SupportedKxGroup, aws_lc_rs};
use rustls::{Error, NamedGroup, PeerMisbehaved};

/// The size of a P-521 point in TLS: uncompressed, with a leading `4` followed by both coordinates.
const POINT_BYTES: usize = 1 + 2 * 66;

/// Returns the default rustls provider with P-521 key exchange added, because ARC clients offer nothing else. A rustls
/// server prefers P-521 and P-384 to X25519, so other clients without post-quantum key exchange may use it too.
#[must_use]
pub fn crypto_provider() -> CryptoProvider {
    let mut provider = aws_lc_rs::default_provider();
    provider.kx_groups.push(&Secp521r1);
    provider
}

/// The group `secp521r1` of RFC 8422 and RFC 8446.
#[derive(Debug)]
struct Secp521r1;

struct P521KeyExchange {
    private: EphemeralPrivateKey,
    public: PublicKey,
}

impl SupportedKxGroup for Secp521r1 {
    fn start(&self) -> Result<Box<dyn ActiveKeyExchange>, Error> {
        let private = EphemeralPrivateKey::generate(&ECDH_P521, &SystemRandom::new()).map_err(|_| GetRandomFailed)?;
        let public = private.compute_public_key().map_err(|_| GetRandomFailed)?;
        Ok(Box::new(P521KeyExchange { private, public }))
    }

    fn name(&self) -> NamedGroup {
        NamedGroup::secp521r1
    }
}

impl ActiveKeyExchange for P521KeyExchange {
    fn complete(self: Box<Self>, peer: &[u8]) -> Result<SharedSecret, Error> {
        let invalid = || Error::from(PeerMisbehaved::InvalidKeyShare);
        // The library also accepts other point formats, which TLS forbids.
        if peer.len() != POINT_BYTES || peer.first() != Some(&4) {
            return Err(invalid());
        }
        let peer = UnparsedPublicKey::new(&ECDH_P521, peer);
        agree_ephemeral(self.private, peer, invalid(), |secret| Ok(SharedSecret::from(secret)))
    }

    fn pub_key(&self) -> &[u8] {
        self.public.as_ref()
    }

    fn group(&self) -> NamedGroup {
        NamedGroup::secp521r1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_sides_derive_the_same_secret() {
        let first_exchange = Secp521r1.start().unwrap();
        let other = Secp521r1.start().unwrap();
        let first_public = first_exchange.pub_key().to_vec();
        let second_public = other.pub_key().to_vec();
        let secret = first_exchange.complete(&second_public).unwrap();
        // RFC 8446 §7.4.2: leading zeros are kept.
        assert_eq!(secret.secret_bytes().len(), 66);
        assert_eq!(secret.secret_bytes(), other.complete(&first_public).unwrap().secret_bytes());
    }

    #[test]
    fn only_uncompressed_points_on_the_curve_are_accepted() {
        let point = Secp521r1.start().unwrap().pub_key().to_vec();
        let compressed = [&[2 + (point[132] & 1)], &point[1..67]].concat();
        let off_curve = [&point[..132], &[point[132] ^ 1]].concat();
        for bad in [&[][..], &[0], &compressed, &off_curve, &[&point[..], &[0]].concat(), &[4; 133]] {
            let error = Secp521r1.start().unwrap().complete(bad).err();
            assert_eq!(error, Some(PeerMisbehaved::InvalidKeyShare.into()), "{bad:x?}");
        }
    }
}
