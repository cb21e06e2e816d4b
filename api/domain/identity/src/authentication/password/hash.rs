//! Hashes and verifies passwords.

use argon2::password_hash::phc;
use argon2::{Algorithm, Argon2, Block, Version};
use subtle::ConstantTimeEq;
use unicode_normalization::UnicodeNormalization;
use zeroize::Zeroizing;

use super::imported_hash::{self, ImportedHash};
use super::policy::PasswordError;

/// Maximum length of a password in bytes. A longer password is rejected before it is hashed, never truncated.
pub const MAX_PASSWORD_BYTES: usize = 1024;
/// Maximum memory cost of an accepted hash, in KiB. An imported hash must not cost more than six of Woad's own.
const MAX_MEMORY_KIB: u32 = 128 * 1024;
/// Maximum number of passes of an accepted hash.
const MAX_PASSES: u32 = 10;
/// Maximum number of lanes of an accepted hash.
const MAX_LANES: u32 = 4;
/// The hash that is verified when there is no real one, with the cost of [`HashParams::default`]. No password is known
/// to match it.
const DUMMY_HASH: &str =
    "$argon2id$v=19$m=19456,t=2,p=1$d29hZC1uby1zdWNoLXVzZXI$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

/// The cost parameters of a hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HashParams {
    /// The memory cost, in KiB.
    pub memory_kib: u32,
    /// The number of passes over the memory.
    pub passes: u32,
    /// The number of lanes (degree of parallelism).
    pub lanes: u32,
}

impl Default for HashParams {
    /// Returns OWASP's recommendation: 19 MiB, two passes, one lane.
    fn default() -> Self {
        Self { memory_kib: 19 * 1024, passes: 2, lanes: 1 }
    }
}

/// The input is not a hash that Woad can verify. The error does not echo it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the password hash is of an unsupported kind, or too expensive to verify at sign-in")]
pub struct InvalidHashError;

/// A password hash in the PHC string format, or in another server's format. `Debug` does not reveal it.
#[derive(Clone, PartialEq, Eq)]
pub struct PasswordHash(Zeroizing<String>);

impl std::fmt::Debug for PasswordHash {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("PasswordHash")
    }
}

impl PasswordHash {
    /// Parses a hash that was created elsewhere.
    ///
    /// # Errors
    /// When the input is not a supported hash, or costs more than a sign-in may.
    pub fn parse(text: &str) -> Result<Self, InvalidHashError> {
        if ImportedHash::parse(text).is_some() {
            return Ok(Self(Zeroizing::new(text.to_owned())));
        }
        let phc = match imported_hash::split_scheme(text) {
            (scheme, rest) if scheme == "ARGON2" => rest,
            _ => text,
        };
        let parsed = phc::PasswordHash::new(phc).map_err(|_| InvalidHashError)?;
        Algorithm::try_from(parsed.algorithm.as_str()).map_err(|_| InvalidHashError)?;
        let params = argon2::Params::try_from(&parsed).map_err(|_| InvalidHashError)?;
        let is_affordable =
            params.m_cost() <= MAX_MEMORY_KIB && params.t_cost() <= MAX_PASSES && params.p_cost() <= MAX_LANES;
        let is_complete = parsed.salt.is_some() && parsed.hash.is_some();
        if is_affordable && is_complete { Ok(Self(Zeroizing::new(phc.to_owned()))) } else { Err(InvalidHashError) }
    }

    /// Returns the hash as text, for sealing.
    pub(crate) fn reveal(&self) -> &str {
        &self.0
    }

    /// Returns whether the hash is of a kind that only other servers create.
    pub(crate) fn is_imported(&self) -> bool {
        ImportedHash::parse(&self.0).is_some()
    }

    /// Returns whether the hash is weaker than one with [`HashParams::default`].
    fn is_weak(&self) -> bool {
        let Ok(parsed) = phc::PasswordHash::new(&self.0) else { return true };
        let Ok(params) = argon2::Params::try_from(&parsed) else { return true };
        let required = HashParams::default();
        parsed.algorithm.as_str() != Algorithm::Argon2id.as_str()
            || parsed.version != Some(Version::V0x13.into())
            || params.m_cost() < required.memory_kib
            || params.t_cost() < required.passes
    }
}

/// The result of verifying a password.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PasswordVerification {
    /// Whether the password matches.
    pub matches: bool,
    /// Whether the whole password is known to match, and its hash is weaker than the current default.
    pub needs_rehash: bool,
}

/// Normalises a password for hashing and comparison like RFC 8265's `OpaqueString`, which maps spaces to the ASCII
/// space and normalises to NFC. Unlike that profile, it accepts characters newer than its tables, because users have
/// them on their keyboards.
///
/// # Errors
/// [`PasswordError::TooLong`], [`PasswordError::InvalidCharacter`].
pub(super) fn normalise(password: &str) -> Result<Zeroizing<String>, PasswordError> {
    if password.len() > MAX_PASSWORD_BYTES {
        return Err(PasswordError::TooLong);
    }
    if password.chars().any(|c| c.is_control() || matches!(c, '\u{2028}' | '\u{2029}')) {
        return Err(PasswordError::InvalidCharacter);
    }
    let spaced = password.chars().map(|c| if c.is_whitespace() { ' ' } else { c });
    Ok(Zeroizing::new(spaced.nfc().collect()))
}

/// Returns whether two strings are the same password after normalisation.
#[must_use]
pub fn is_same(left: &str, right: &str) -> bool {
    normalise(left).is_ok_and(|left| normalise(right).is_ok_and(|right| left == right))
}

/// Hashes a password. Takes tens of milliseconds and the memory of `params`: run it on the bounded pool.
///
/// # Errors
/// [`PasswordError::TooLong`] or [`PasswordError::InvalidCharacter`]; [`PasswordError::HashingFailed`] if the memory
/// cannot be allocated.
pub fn hash_in(
    memory: &mut HashMemory,
    params: HashParams,
    salt: [u8; 16],
    password: &str,
) -> Result<PasswordHash, PasswordError> {
    let prepared = normalise(password)?;
    let mut compute_hash = || {
        let params = argon2::Params::new(params.memory_kib, params.passes, params.lanes, None).ok()?;
        let mut out = Zeroizing::new([0; argon2::Params::DEFAULT_OUTPUT_LEN]);
        let argon2 = Argon2::new(Algorithm::Argon2id, Version::V0x13, params.clone());
        memory.compute(&argon2, prepared.as_bytes(), &salt, out.as_mut_slice())?;
        let hash = phc::PasswordHash {
            algorithm: Algorithm::Argon2id.ident(),
            version: Some(Version::V0x13.into()),
            params: phc::ParamsString::try_from(&params).ok()?,
            salt: Some(phc::Salt::new(&salt).ok()?),
            hash: Some(phc::Output::new(out.as_slice()).ok()?),
        };
        Some(PasswordHash(Zeroizing::new(hash.to_string())))
    };
    compute_hash().ok_or(PasswordError::HashingFailed)
}

/// Verifies `password` against the hash. Takes as long as [`hash_in`], except that a password which no user can have is
/// rejected immediately, regardless of the hash.
#[must_use]
pub fn verify_in(memory: &mut HashMemory, hash: &PasswordHash, password: &str) -> PasswordVerification {
    let ok = normalise(password).is_ok_and(|prepared| {
        // Other servers hash the password as it was typed, without normalisation.
        if let Some(foreign) = ImportedHash::parse(&hash.0) {
            if foreign.is_fast() {
                verify_argon2(memory, &dummy_hash(), prepared.as_bytes());
            }
            return foreign.verify(password.as_bytes());
        }
        let mut is_match = |password: &str| verify_argon2(memory, hash, password.as_bytes()).unwrap_or(false);
        is_match(&prepared) || (*prepared != password && hash.is_weak() && is_match(password))
    });
    // A typing error in the part that the old hash ignores would otherwise become the password.
    let is_fully_verified = ImportedHash::parse(&hash.0).is_none_or(|foreign| foreign.covers(password.as_bytes()));
    PasswordVerification { matches: ok, needs_rehash: ok && hash.is_weak() && is_fully_verified }
}

/// Like [`hash_in`], but allocates its own memory. Meant for occasional use.
///
/// # Errors
/// See [`hash_in`].
pub fn hash(params: HashParams, salt: [u8; 16], password: &str) -> Result<PasswordHash, PasswordError> {
    hash_in(&mut HashMemory::default(), params, salt, password)
}

/// Like [`verify_in`], but allocates its own memory.
#[must_use]
pub fn verify(hash: &PasswordHash, password: &str) -> PasswordVerification {
    verify_in(&mut HashMemory::default(), hash, password)
}

fn verify_argon2(memory: &mut HashMemory, hash: &PasswordHash, password: &[u8]) -> Option<bool> {
    let parsed = phc::PasswordHash::new(&hash.0).ok()?;
    let salt = parsed.salt?;
    let expected = parsed.hash?;
    let algorithm = Algorithm::try_from(parsed.algorithm.as_str()).ok()?;
    // In the PHC string format, an absent version means the first version.
    let version = parsed.version.map_or(Ok(Version::V0x10), Version::try_from).ok()?;
    let params = argon2::Params::try_from(&parsed).ok()?;
    let mut out = Zeroizing::new(vec![0; expected.as_bytes().len()]);
    memory.compute(&Argon2::new(algorithm, version, params), password, &salt, &mut out)?;
    Some(out.ct_eq(expected.as_bytes()).into())
}

/// Working memory of argon2, reused from one hash to the next. Allocating 19 MiB for each hash would leave that much
/// with the allocator of every thread that hashes.
#[derive(Default)]
pub struct HashMemory(Vec<Block>);

impl std::fmt::Debug for HashMemory {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("HashMemory")
    }
}

impl HashMemory {
    /// Computes a hash into `out`. Returns `None` if the memory cannot be allocated, or if argon2 rejects the inputs.
    fn compute(&mut self, argon2: &Argon2<'_>, password: &[u8], salt: &[u8], out: &mut [u8]) -> Option<()> {
        let required = argon2.params().block_count();
        let missing = required.saturating_sub(self.0.len());
        self.0.try_reserve_exact(missing).ok()?;
        self.0.resize(required.max(self.0.len()), Block::new());
        let result = argon2.hash_password_into_with_memory(password, salt, out, self.0.get_mut(..required)?);
        let max_kept = usize::try_from(HashParams::default().memory_kib).unwrap_or(usize::MAX);
        if required > max_kept {
            // Free the memory after a hash with higher costs, such as an imported one.
            self.0 = Vec::new();
        }
        result.ok()
    }
}

/// Returns a hash that no password matches. Use it when there is no user, no password, or a user who may not sign in,
/// so that verification takes the same time.
#[must_use]
pub fn dummy_hash() -> PasswordHash {
    PasswordHash(Zeroizing::new(DUMMY_HASH.to_owned()))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// The cheapest possible parameters, for tests.
    const CHEAP: HashParams = HashParams { memory_kib: 8, passes: 1, lanes: 1 };

    fn cheap_hash(password: &str) -> PasswordHash {
        hash(CHEAP, [7; 16], password).unwrap()
    }

    #[test]
    fn hash_encodes_its_parameters() {
        let hash = hash(HashParams::default(), [7; 16], "correct horse").unwrap();
        assert!(hash.reveal().starts_with("$argon2id$v=19$m=19456,t=2,p=1$BwcHBwcHBwcHBwcHBwcHBw$"));
        assert_eq!(verify(&hash, "correct horse"), PasswordVerification { matches: true, needs_rehash: false });
        assert_eq!(verify(&hash, "correct horsf"), PasswordVerification { matches: false, needs_rehash: false });
        assert_eq!(format!("{hash:?}"), "PasswordHash");
    }

    #[test]
    fn reused_memory_does_not_affect_the_hash() {
        let mut memory = HashMemory::default();
        let costs = [(64, 2, 1), (8, 1, 1), (32, 3, 2), (64, 2, 1), (20 * 1024, 1, 1), (8, 1, 1)];
        for (memory_kib, passes, lanes) in costs {
            let params = HashParams { memory_kib, passes, lanes };
            let computed = hash_in(&mut memory, params, [7; 16], "correct horse").unwrap();
            assert_eq!(computed, hash(params, [7; 16], "correct horse").unwrap());
            // The argon2 crate's own verification agrees.
            let parsed = phc::PasswordHash::new(computed.reveal()).unwrap();
            argon2::PasswordVerifier::verify_password(&Argon2::default(), b"correct horse", &parsed).unwrap();
            assert!(verify_in(&mut memory, &computed, "correct horse").matches);
            assert!(!verify_in(&mut memory, &computed, "correct horsf").matches);
        }
        assert!(memory.0.len() <= 19 * 1024);
    }

    #[test]
    fn weaker_hashes_need_a_rehash() {
        assert_eq!(
            verify(&cheap_hash("correct horse"), "correct horse"),
            PasswordVerification { matches: true, needs_rehash: true }
        );
        assert_eq!(
            verify(&cheap_hash("correct horse"), "wrong"),
            PasswordVerification { matches: false, needs_rehash: false }
        );
    }

    #[test]
    fn long_passwords_are_not_truncated() {
        // bcrypt would stop at 72 bytes.
        let long = "x".repeat(72);
        assert!(!verify(&cheap_hash(&format!("{long}1")), &format!("{long}2")).matches);
        let longest = "x".repeat(MAX_PASSWORD_BYTES);
        assert!(verify(&cheap_hash(&longest), &longest).matches);
        let longer = "x".repeat(MAX_PASSWORD_BYTES + 1);
        assert_eq!(hash(CHEAP, [7; 16], &longer), Err(PasswordError::TooLong));
        assert!(!verify(&cheap_hash(&longest), &longer).matches);
    }

    #[test]
    fn equivalent_unicode_forms_are_the_same_password() {
        for (left, other) in [("caf\u{e9} au lait", "cafe\u{301} au lait"), ("a b c d e", "a\u{a0}b\u{3000}c d e")] {
            assert!(verify(&cheap_hash(left), other).matches, "{left}");
        }
        for (left, other) in [("Password", "password"), ("ａbcdefgh", "abcdefgh"), ("a b", "a  b"), ("🫠🤔", "🫠")]
        {
            assert!(!verify(&cheap_hash(left), other).matches, "{left}");
        }
        assert_eq!(hash(CHEAP, [7; 16], "a\0b"), Err(PasswordError::InvalidCharacter));
    }

    #[test]
    fn dummy_hash_has_the_default_cost_and_matches_no_password() {
        let dummy = PasswordHash::parse(dummy_hash().reveal()).unwrap();
        assert!(!dummy.is_weak());
        assert!(!verify(&dummy, "").matches);
    }

    #[test]
    fn imported_argon2_cost_is_limited() {
        let good = cheap_hash("x").reveal().to_owned();
        assert!(PasswordHash::parse(&good).is_ok());
        assert!(PasswordHash::parse(&good.replace("argon2id", "argon2i")).is_ok());
        for bad in [
            "",
            "$argon2id$v=19$m=8,t=1,p=1$BwcHBwcHBwcHBwcHBwcHBw",
            &good.replace("m=8,", "m=131073,"),
            &good.replace("t=1,", "t=11,"),
            &good.replace("p=1", "p=5"),
            &good.replace("argon2id", "scrypt"),
        ] {
            assert_eq!(PasswordHash::parse(bad), Err(InvalidHashError), "{bad}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(64))]
        #[test]
        fn hash_matches_only_its_own_password(one in ".{0,40}", other in ".{0,40}") {
            if let Ok(hash) = hash(CHEAP, [7; 16], &one) {
                prop_assert!(verify(&hash, &one).matches);
                let same = normalise(&other).is_ok_and(|other| *other == *normalise(&one).unwrap());
                prop_assert_eq!(verify(&hash, &other).matches, same);
            }
        }
    }
}
