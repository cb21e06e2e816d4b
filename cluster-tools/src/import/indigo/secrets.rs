//! Imports the secrets that INDIGO IAM keeps outside its database: the signing keys, and the password that encrypts
//! TOTP seeds.

use std::collections::BTreeMap;
use std::num::NonZeroU32;
use std::path::Path;

use aws_lc_rs::aead::{AES_128_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use aws_lc_rs::pbkdf2;
use base64::Engine as _;
use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD};
use serde_json::{Value, json};
use woad_admin_api::Secret;
use woad_admin_api::import::ImportRecordKind;
use zeroize::Zeroizing;

use super::super::dump::{DatabaseDump, DumpRow};
use super::super::plan::{encode_base64, non_empty_secret};
use super::super::{ImportPlan, RowVerdict};
use crate::error::CliError;
use crate::import::records::Progress;
use crate::input;
use crate::output::print_note;
use crate::units::pluralise;

/// Prefixes of the public parts (`n` or `x`) of the keys whose private parts are published in INDIGO IAM's source code.
const PUBLISHED_KEY_PREFIXES: [&str; 7] = [
    "4GRvJuFantVV3JdjwQOAkf",
    "bLXFVEMeuFm7P9baCgUXb0",
    "l081_MZpipySxN1mfZBepo",
    "mQ66-HnNsuRNwUbL3zlXTU",
    "kArK5siuWMMBEZl6hB4Gdh",
    "mUQYBZK6-c2k15FOvy_LwN",
    "o9ucbfnu4syo0nYULMSvZx",
];
/// The smallest RSA key that a node accepts.
const MIN_RSA_BITS: usize = 2048;
const PBKDF2_ROUNDS: NonZeroU32 = NonZeroU32::MIN.saturating_add(65_535);
/// The combined size of salt, nonce and tag in bytes.
const SEED_OVERHEAD_BYTES: usize = 16 + 12 + 16;
/// If this many seeds fail to decrypt before any succeeds, the password is wrong.
const MAX_FAILED_DECRYPTIONS: usize = 20;

/// Returns the size of an RSA key, given the `n` of its JWK.
fn count_modulus_bits(modulus: &str) -> Option<usize> {
    let bytes = BASE64_URL_SAFE_NO_PAD.decode(modulus.trim_end_matches('=')).ok()?;
    let first = bytes.iter().position(|byte| *byte != 0)?;
    Some((bytes.len() - first) * 8)
}

/// Returns the reason why a key is not imported. `modulus` is empty unless it is an RSA key.
fn find_key_defect(public: &str, modulus: &str) -> Option<String> {
    if PUBLISHED_KEY_PREFIXES.iter().any(|start| public.starts_with(start)) {
        let reason = "is not imported: its private key is published in INDIGO IAM's source code, so anyone can forge \
            the old server's tokens";
        return Some(reason.to_owned());
    }
    let bits = count_modulus_bits(modulus).filter(|bits| *bits < MIN_RSA_BITS)?;
    Some(format!(
        "is not imported, because it has {bits} bits instead of at least {MIN_RSA_BITS}: services will reject the old \
         server's access tokens as soon as they fetch Woad's keys. To avoid that, replace the key on the old server a \
         day before the cutover"
    ))
}

/// Adds each key of the keystore.
pub(super) fn add_signing_keys(
    plan: &mut ImportPlan,
    keystore: Option<&Path>,
    active_kid: &str,
) -> Result<(), CliError> {
    let Some(path) = keystore else {
        plan.report_row(
            RowVerdict::LeftBehind,
            ("--keystore", ""),
            "not specified: services pick up the realm's own keys within a day",
        );
        return Ok(());
    };
    let set = input::read_json_object(path)?;
    let keys = set.get("keys").and_then(Value::as_array).map_or_default(Vec::as_slice);
    let text_field = |key: &Value, name: &str| key.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
    if !keys.iter().any(|key| text_field(key, "kid") == active_kid) {
        let kids: Vec<String> = keys.iter().map(|key| text_field(key, "kid")).collect();
        return Err(CliError::Usage(format!(
            "{} has no key {active_kid}, only [{}]: choose one with --signs",
            path.display(),
            kids.join(", ")
        )));
    }
    for key in keys {
        let kid = text_field(key, "kid");
        let public = text_field(key, "n") + &text_field(key, "x");
        if let Some(mut reason) = find_key_defect(&public, &text_field(key, "n")) {
            if kid == active_kid && keys.len() > 1 {
                reason.push_str(". If the old server signs with another key of the keystore, choose it with --signs");
            }
            plan.report_row(RowVerdict::Urgent, ("keystore", &kid), reason);
            continue;
        }
        if kid == active_kid {
            plan.source_signing_alg = Some(if text_field(key, "kty") == "EC" { "ES256" } else { "RS256" });
        }
        let keystore = Secret(json!({ "keys": [key] }).to_string().into());
        plan.add_record(
            ("keystore", &kid),
            format!("key:{public}"),
            ImportRecordKind::Key { keystore, signs: kid == active_kid },
        );
    }
    Ok(())
}

/// Decrypts a stored seed: salt, nonce, and the base32 seed encrypted with AES-128-GCM.
fn decrypt_seed(stored: &str, password: &str) -> Option<Secret> {
    let mut bytes = Zeroizing::new(BASE64_STANDARD.decode(stored).ok()?);
    let (salt, rest) = bytes.split_first_chunk_mut::<16>()?;
    let (nonce, sealed) = rest.split_first_chunk_mut::<12>()?;
    let mut key = Zeroizing::new([0; 16]);
    pbkdf2::derive(pbkdf2::PBKDF2_HMAC_SHA256, PBKDF2_ROUNDS, salt, password.as_bytes(), key.as_mut_slice());
    let key = LessSafeKey::new(UnboundKey::new(&AES_128_GCM, key.as_slice()).ok()?);
    let text = key.open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::empty(), sealed).ok()?;
    let seed = Zeroizing::new(
        data_encoding::BASE32_NOPAD.decode(str::from_utf8(text).ok()?.trim_end_matches('=').as_bytes()).ok()?,
    );
    non_empty_secret(&encode_base64(seed.as_slice()))
}

/// Decrypts the seeds of all active authenticator apps, by the account's row ID. The value is `None` if a seed cannot
/// be decrypted.
pub(super) fn decrypt_totp_seeds<'a>(
    dump: &'a DatabaseDump,
    password_file: Option<&Path>,
) -> Result<BTreeMap<&'a str, Option<Secret>>, CliError> {
    // A malformed seed fails with any password, so it must not count against this one.
    let is_sealed = |row: &DumpRow<'_>| {
        BASE64_STANDARD.decode(row.text("secret")).is_ok_and(|bytes| bytes.len() > SEED_OVERHEAD_BYTES)
    };
    let (sealed, malformed): (Vec<_>, Vec<_>) =
        dump.rows("iam_totp_mfa").filter(|row| row.is_true("active")).partition(is_sealed);
    let mut seeds: BTreeMap<_, _> = malformed.iter().map(|row| (row.text("account_id"), None)).collect();
    if sealed.is_empty() {
        return Ok(seeds);
    }
    let password_required = || {
        let users = pluralise(sealed.len(), "user");
        CliError::Usage(format!("the dump has second factors for {users}: --totp-password-file is required"))
    };
    let password = input::read_text(password_file.ok_or_else(password_required)?)?;
    let progress = Progress::new(print_note);
    let mut any_decrypted = false;
    progress.begin("second factors", Some(sealed.len() as u64));
    for row in &sealed {
        let seed = password.lines().find_map(|password| decrypt_seed(row.text("secret"), password));
        any_decrypted |= seed.is_some();
        seeds.insert(row.text("account_id"), seed);
        progress.advance(1);
        if !any_decrypted && seeds.len() >= malformed.len() + MAX_FAILED_DECRYPTIONS {
            break;
        }
    }
    progress.end();
    if any_decrypted {
        Ok(seeds)
    } else {
        Err(CliError::Aborted(
            "the password in --totp-password-file decrypts no second factor; nothing was written".to_owned(),
        ))
    }
}
