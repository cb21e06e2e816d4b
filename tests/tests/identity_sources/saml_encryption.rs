//! Tests assertions that are encrypted with AES-CBC, which does not detect changes to the ciphertext.

use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::json;
use woad_tests::saml::{self, SamlKey, SamlResponseBuilder, encrypt_element, entity_id};
use woad_tests::{eventually, skip_test};

use crate::fixture::TIMEOUT;
use crate::mock_saml_idp::{
    EPPN, assert_rejected, build_form, is_signed_in, post_cross_site, start_login, start_with_idp, text_between,
};

const MIRA: [(&str, &str); 1] = [(EPPN, "mira@u0.example")];

fn encrypt(assertion: &str, recipient: &SamlKey) -> Result<String> {
    let data = encrypt_element(assertion, &recipient.certificate, "aes256-cbc", "rsa-oaep-mgf1p")?;
    Ok(format!("<a:EncryptedAssertion>{data}</a:EncryptedAssertion>"))
}

/// Flips bits in one byte of the ciphertext, which starts with the IV. A negative position counts from the end.
fn flip_bits(encrypted: &str, position: isize, mask: u8) -> Result<String> {
    let (_, last_cipher_data) = encrypted.rsplit_once("<CipherData>").context("no ciphertext")?;
    let encoded = text_between(last_cipher_data, "<CipherValue>", "<")?;
    let mut bytes = BASE64_STANDARD.decode(encoded.replace('\n', ""))?;
    let index = position.rem_euclid(bytes.len().cast_signed()).cast_unsigned();
    bytes[index] ^= mask;
    Ok(encrypted.replace(encoded, &BASE64_STANDARD.encode(bytes)))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn all_failures_from_decryption_to_the_issuer_check_give_the_same_response() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let [sp_key, victim_key] = [SamlKey::new()?, SamlKey::new()?];
    let (fixture, attacker_key) = start_with_idp(1, &json!({ "saml_key": sp_key.combined_pem() })).await?;
    let (mut browser, own) = start_login(&fixture, 0).await?;
    let victim = SamlResponseBuilder { issuer: entity_id(9), ..own.clone().with_attributes(&MIRA) };
    let unsigned = victim.render_unsigned_assertion();
    let captured = encrypt(&unsigned, &sp_key)?;
    let variants = [
        ("another issuer", captured.clone()),
        ("padding", flip_bits(&captured, -17, 0x80)?),
        ("text before the root", flip_bits(&captured, 0, 1)?),
        ("undeclared prefix", flip_bits(&captured, 1, 2)?),
        ("invalid name", flip_bits(&captured, 2, 1)?),
        ("random block", flip_bits(&captured, 100, 1)?),
        ("another key", encrypt(&unsigned, &victim_key)?),
        ("another signer", encrypt(&victim_key.sign(&victim.render_signable_assertion())?, &sp_key)?),
        ("another version", encrypt(&unsigned.replace("Version=\"2.0", "Version=\"secret"), &sp_key)?),
        ("not an assertion", encrypt("<a:Subject/>", &sp_key)?),
        ("DOCTYPE", encrypt("<!DOCTYPE a><a/>", &sp_key)?),
    ];
    let mut first = None;
    for (name, encrypted) in variants {
        let signed = attacker_key.sign(&own.render_signable_response(&encrypted))?;
        let page = post_cross_site(&fixture, &mut browser, &build_form("/saml/SSO", "SAMLResponse", &signed)).await?;
        let response = page.response()?;
        let mut headers = response.headers.clone();
        for differs_by_request in ["date", "x-request-id"] {
            headers.remove(differs_by_request);
        }
        let observed = (response.status, headers, response.body.clone());
        ensure!(
            response.status == 403 && *first.get_or_insert_with(|| observed.clone()) == observed,
            "{name}: {observed:?}"
        );
    }
    let node = fixture.cluster.node(0)?;
    eventually("the cause is in the log", TIMEOUT, async || node.log().contains(&entity_id(9)).then_some(())).await?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ad_fs_is_accepted_if_it_is_listed_or_can_be_kept_from_encrypting() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let sp_key = SamlKey::new()?;
    let (fixture, key) = start_with_idp(1, &json!({ "saml_key": sp_key.combined_pem() })).await?;
    // AD FS signs only the assertion.
    let post = async |signer: Option<&SamlKey>| {
        let (mut browser, content) = start_login(&fixture, 0).await?;
        let content = content.with_attributes(&MIRA);
        let assertion = match signer {
            Some(signer) => signer.sign(&content.render_signable_assertion())?,
            None => content.render_unsigned_assertion(),
        };
        let response = content.render_unsigned_response(&encrypt(&assertion, &sp_key)?);
        let page = post_cross_site(&fixture, &mut browser, &build_form("/saml/SSO", "SAMLResponse", &response)).await?;
        anyhow::Ok((is_signed_in(&mut browser).await?, page))
    };
    fixture.update_source("uni", &json!({ "unsigned_cbc_idps": entity_id(1) })).await?;
    assert_rejected(&post(Some(&key)).await?.1, 403, "list it in unsigned_cbc_idps")?;
    fixture.woadctl(&format!("source update main uni --unsigned-cbc-idps {}", entity_id(0)))?;
    ensure!(post(Some(&key)).await?.0 && !post(None).await?.0 && !post(Some(&sp_key)).await?.0);

    for offers_encryption in [true, false] {
        fixture.update_source("uni", &json!({ "publish_encryption_key": offers_encryption.to_string() })).await?;
        let metadata = fixture.browser().open("/saml/metadata").await?.response()?.body.clone();
        ensure!(metadata.contains(r#"use="signing""#) && metadata.contains(r#"use="encryption""#) == offers_encryption);
    }
    fixture.cluster.finish().await
}
