//! Tests the validation of SAML responses: signer, audience, validity period and encryption.

use std::fs;
use std::io::Write as _;

use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use flate2::write::DeflateEncoder;
use tempfile::TempDir;
use woad_saml::{ReceivedMessage, SamlError, SamlKeyPairs};
use woad_tests::saml::{self, SamlKey, SamlResponseBuilder, encrypt_element};
use woad_tests::tools;

use crate::{ACS_URL, Fixture, SP_ENTITY_ID, build_idp, replace_once, response_about, with_fixture};

const OAEP: &str = "rsa-oaep-mgf1p";

#[test]
fn response_or_assertion_must_be_signed() -> Result<()> {
    with_fixture(|fixture| {
        let mira = response_about("mira");
        let unsigned_assertion = mira.render_unsigned_assertion();
        let signed = fixture.idp_key.sign(&mira.render_signable_assertion())?;
        for response in [
            fixture.signed_response(&mira)?,
            fixture.idp_key.sign(&mira.render_signable_response(&unsigned_assertion))?,
            fixture.idp_key.sign(&mira.render_signable_response(&signed))?,
        ] {
            ensure!(fixture.assert_accepted(&response)? == "mira");
            fixture.assert_rejected(replace_once(&response, ">mira<", ">root<")?, "modified after")?;
        }
        fixture.assert_rejected(mira.render_unsigned_response(&unsigned_assertion), "not signed")?;
        fixture.assert_rejected(mira.render_unsigned_response(&mira.render_signable_assertion()), "known key")?;
        // A valid signature on the response does not compensate for an invalid one on the assertion.
        fixture.assert_rejected(
            fixture.idp_key.sign(&mira.render_signable_response(&replace_once(&signed, ">mira<", ">root<")?))?,
            "modified after",
        )
    })
}

#[test]
fn attribute_aliases_map_to_one_name() -> Result<()> {
    with_fixture(|fixture| {
        let target = r#"<a:NameID Format="urn:oasis:names:tc:SAML:2.0:nameid-format:persistent">t</a:NameID>"#;
        let content = response_about("mira").with_attributes(&[
            ("urn:oid:2.5.4.4", "\n M\u{fc}ller &amp; <![CDATA[<Co>]]> "),
            ("urn:mace:dir:attribute-def:mail", "m@u0.example"),
            ("MAIL", "m@u0.example"),
            ("eduPersonTargetedId", target),
        ]);
        let attributes = serde_json::to_value(fixture.verify(fixture.signed_response(&content)?)??.attributes)?;
        let expected = serde_json::json!({
            "urn:oid:2.5.4.4": ["Müller & <Co>"], "urn:oid:0.9.2342.19200300.100.1.3": ["m@u0.example"],
            "urn:oid:1.3.6.1.4.1.5923.1.1.1.10": ["t"],
        });
        ensure!(attributes == expected, "{attributes}");
        Ok(())
    })
}

#[test]
fn xml_comment_does_not_truncate_a_name_id() -> Result<()> {
    with_fixture(|fixture| {
        let response = fixture.signed_response(&response_about("root.evil"))?;
        for split_name_id in ["root<!-- -->.evil", "root<![CDATA[.evil]]>", "root&#46;evil"] {
            ensure!(
                fixture.assert_accepted(&replace_once(&response, "root.evil", split_name_id)?)? == "root.evil",
                "{split_name_id}"
            );
        }
        fixture.assert_rejected(replace_once(&response, "root.evil", "root<?x .evil?>")?, "modified after")
    })
}

#[test]
fn unsolicited_assertion_is_rejected() -> Result<()> {
    with_fixture(|fixture| {
        // The response is not signed, so an attacker can insert a request ID.
        let response = fixture.signed_response_with(r#"InResponseTo="_request""#, "")?;
        fixture.assert_rejected(&response, "not a response to any of our requests")?;
        fixture.assert_rejected(
            replace_once(&response, r#"InResponseTo="_request""#, "")?,
            "not a response to any of our requests",
        )?;
        fixture.assert_rejected(fixture.signed_response_with("_request", "_another")?, "InResponseTo")
    })
}

#[test]
fn expired_or_future_assertion_is_rejected_allowing_five_minutes_of_clock_skew() -> Result<()> {
    with_fixture(|fixture| {
        let with_skew = |ahead| {
            fixture.signed_response(&SamlResponseBuilder { clock_skew_seconds: ahead, ..response_about("mira") })
        };
        ensure!(
            fixture.assert_accepted(&with_skew(290)?)? == "mira"
                && fixture.assert_accepted(&with_skew(-540)?)? == "mira"
        );
        fixture.assert_rejected(with_skew(-601)?, "expired")?;
        fixture.assert_rejected(with_skew(400)?, "not valid yet")?;
        fixture.assert_rejected(fixture.signed_response_with("NotOnOrAfter", "Other")?, "NotOnOrAfter")
    })
}

#[test]
fn assertion_for_another_audience_or_recipient_is_rejected() -> Result<()> {
    with_fixture(|fixture| {
        let restriction =
            format!("<a:AudienceRestriction><a:Audience>{SP_ENTITY_ID}</a:Audience></a:AudienceRestriction>");
        let other_restriction = restriction.replace(SP_ENTITY_ID, "https://other.example");
        fixture.assert_rejected(fixture.signed_response_with(&restriction, &other_restriction)?, "Audience")?;
        fixture.assert_rejected(
            fixture.signed_response_with(&restriction, &format!("{restriction}{other_restriction}"))?,
            "Audience",
        )?;
        fixture.assert_rejected(fixture.signed_response_with(&restriction, "")?, "Audience")?;
        fixture.assert_rejected(
            fixture.signed_response_with(&restriction, &format!("{restriction}<a:Condition/>"))?,
            "condition",
        )?;
        fixture.assert_rejected(fixture.signed_response_with(ACS_URL, "https://other.example")?, "Recipient")?;
        fixture.assert_rejected(fixture.signed_response_with("cm:bearer", "cm:holder-of-key")?, "bearer")?;
        fixture.assert_rejected(fixture.signed_response_with(&saml::entity_id(0), &saml::entity_id(1))?, "Issuer")?;
        fixture.assert_rejected(
            replace_once(&fixture.signed_response(&response_about("mira"))?, ACS_URL, "https://other.example")?,
            "Destination",
        )
    })
}

#[test]
fn exactly_the_metadata_keys_are_trusted_regardless_of_certificate_dates() -> Result<()> {
    with_fixture(|fixture| {
        let expired = SamlKey::generate(&rcgen::PKCS_RSA_SHA256, 2001)?;
        let curve = SamlKey::generate(&rcgen::PKCS_ECDSA_P256_SHA256, 2100)?;
        let mira = response_about("mira");
        let by_curve = curve.sign(&replace_once(&mira.render_signable_assertion(), "rsa-sha256", "ecdsa-sha256")?)?;
        let cases = [
            mira.render_unsigned_response(&expired.sign(&mira.render_signable_assertion())?),
            mira.render_unsigned_response(&by_curve),
        ];
        // Each response carries the signer's certificate in its `KeyInfo`.
        cases.iter().try_for_each(|response| fixture.assert_rejected(response, "known key"))?;
        fixture.idp = build_idp(&[&expired, &curve, &fixture.idp_key])?;
        cases
            .iter()
            .chain([&fixture.signed_response(&mira)?])
            .try_for_each(|response| fixture.assert_accepted(response).map(drop))
    })
}

#[test]
fn weak_algorithms_and_other_transforms_are_rejected() -> Result<()> {
    with_fixture(|fixture| {
        fixture.assert_rejected(
            fixture.signed_response_with("2001/04/xmldsig-more#rsa-sha256", "2000/09/xmldsig#rsa-sha1")?,
            "rsa-sha1",
        )?;
        fixture
            .assert_rejected(fixture.signed_response_with("2001/04/xmlenc#sha256", "2000/09/xmldsig#sha1")?, "#sha1")?;
        let response = fixture.signed_response(&response_about("mira"))?;
        let enveloped = r#"<ds:Transform Algorithm="http://www.w3.org/2000/09/xmldsig#enveloped-signature"/>"#;
        for (old, new, message) in [
            ("rsa-sha256", "hmac-sha256", "hmac"),
            ("2000/09/xmldsig#enveloped-signature", "TR/1999/REC-xslt-19991116", "transform"),
            ("2000/09/xmldsig#enveloped-signature", "TR/1999/REC-xpath-19991116", "transform"),
            ("2001/10/xml-exc-c14n#", "2006/12/xml-c14n11", "c14n11"),
            (enveloped, &enveloped.repeat(1000), "transform"),
            ("URI=\"#", "URI=\"file:///etc/passwd#", "does not refer"),
            ("</ds:Reference>", "</ds:Reference><ds:Reference/>", "one Reference"),
        ] {
            fixture.assert_rejected(replace_once(&response, old, new)?, message)?;
        }
        Ok(())
    })
}

fn encrypt_assertion(fixture: &Fixture, assertion: &str, cipher: &str, transport: &str) -> Result<String> {
    let encrypted = encrypt_element(assertion, &fixture.sp_key.certificate, cipher, transport)?;
    Ok(format!("<a:EncryptedAssertion>{encrypted}</a:EncryptedAssertion>"))
}

fn encrypt_in_unsigned_response(fixture: &Fixture, assertion: &str, cipher: &str, transport: &str) -> Result<String> {
    let content = encrypt_assertion(fixture, assertion, cipher, transport)?;
    Ok(response_about("mira").render_unsigned_response(&content))
}

fn encrypt_in_signed_response(fixture: &Fixture, assertion: &str, cipher: &str, transport: &str) -> Result<String> {
    let content = encrypt_assertion(fixture, assertion, cipher, transport)?;
    fixture.idp_key.sign(&response_about("mira").render_signable_response(&content))
}

#[test]
fn aes_gcm_is_accepted_and_aes_cbc_only_in_a_signed_response() -> Result<()> {
    with_fixture(|fixture| {
        let unsigned_assertion = response_about("mira").render_unsigned_assertion();
        let signed = fixture.idp_key.sign(&response_about("mira").render_signable_assertion())?;
        for bits in [128, 256] {
            let gcm = format!("aes{bits}-gcm");
            let cbc = format!("aes{bits}-cbc");
            ensure!(fixture.assert_accepted(&encrypt_in_unsigned_response(fixture, &signed, &gcm, OAEP)?)? == "mira");
            ensure!(
                fixture.assert_accepted(&encrypt_in_signed_response(fixture, &unsigned_assertion, &cbc, OAEP)?)?
                    == "mira"
            );
            fixture.assert_rejected(
                encrypt_in_unsigned_response(fixture, &signed, &cbc, OAEP)?,
                "AES-CBC is accepted only in a signed response",
            )?;
        }
        // Encryption proves nothing about the sender, because anyone can encrypt to Woad's key.
        fixture.assert_rejected(
            encrypt_in_unsigned_response(fixture, &unsigned_assertion, "aes128-gcm", OAEP)?,
            "not issued and signed by the sender",
        )?;
        fixture.assert_rejected(encrypt_in_signed_response(fixture, &signed, "aes128-gcm", "rsa-1_5")?, "rsa-1_5")?;
        let response = encrypt_in_unsigned_response(fixture, &signed, "aes128-gcm", OAEP)?;
        let next = SamlKey::new()?.combined_pem();
        fixture.decryption_keys = SamlKeyPairs::parse(&next)?;
        fixture.assert_rejected(&response, "one of our keys")?;
        fixture.decryption_keys =
            SamlKeyPairs::parse(&format!("{next}Bag Attributes\n{}", fixture.sp_key.combined_pem()))?;
        fixture.assert_accepted(&response).map(drop)
    })
}

/// Replaces the wrapped key of a response by the same key, wrapped by `openssl` with these hash functions.
fn rewrap_key(response: &str, recipient: &SamlKey, digest: &str, mask: &str) -> Result<String> {
    let wrapped = response.split("CipherValue>").nth(1).and_then(|text| text.split('<').next()).context("no key")?;
    let temporary = TempDir::new()?;
    fs::write(temporary.path().join("key"), &recipient.key)?;
    fs::write(temporary.path().join("old"), BASE64_STANDARD.decode(wrapped.replace('\n', ""))?)?;
    let dir = temporary.path().display();
    let openssl = |mode: &str, files: &str, hashes: &str| {
        tools::run_line(&format!(
            "openssl pkeyutl {mode} -inkey {dir}/key {files} -pkeyopt rsa_padding_mode:oaep{hashes}"
        ))
    };
    openssl("-decrypt", &format!("-in {dir}/old -out {dir}/plain"), "")?;
    let hashes = format!(" -pkeyopt rsa_oaep_md:{digest} -pkeyopt rsa_mgf1_md:{mask}");
    openssl("-encrypt", &format!("-in {dir}/plain -out {dir}/new"), &hashes)?;
    replace_once(response, wrapped, &BASE64_STANDARD.encode(fs::read(temporary.path().join("new"))?))
}

#[test]
fn rsa_oaep_may_use_different_hash_functions_for_digest_and_mask() -> Result<()> {
    const OLD: &str = "2001/04/xmlenc#rsa-oaep-mgf1p";
    const NEW: &str = "2009/xmlenc11#rsa-oaep";
    with_fixture(|fixture| {
        let signed = fixture.idp_key.sign(&response_about("mira").render_signable_assertion())?;
        let response = encrypt_in_unsigned_response(fixture, &signed, "aes128-gcm", OAEP)?;
        let declare = |response: &str, algorithm: &str, digest: &str, mask: Option<&str>| {
            let mask = mask.map_or_else(String::new, |mask| {
                format!(r#"<MGF xmlns="http://www.w3.org/2009/xmlenc11#" Algorithm="http://www.w3.org/2009/xmlenc11#mgf1{mask}"/>"#)
            });
            let digest = format!(
                r#"<DigestMethod xmlns="http://www.w3.org/2000/09/xmldsig#" Algorithm="http://www.w3.org/2001/04/xmlenc#{digest}"/>"#
            );
            replace_once(
                response,
                &format!(r#"{OLD}"/>"#),
                &format!(r#"{algorithm}">{digest}{mask}</EncryptionMethod>"#),
            )
        };
        for (algorithm, digest, mask) in [
            (OLD, "sha256", None),
            (NEW, "sha256", None),
            (NEW, "sha256", Some("sha1")),
            (NEW, "sha256", Some("sha256")),
            (NEW, "sha512", Some("sha224")),
            (NEW, "sha384", Some("sha512")),
        ] {
            let rewrapped = rewrap_key(&response, &fixture.sp_key, digest, mask.unwrap_or("sha1"))?;
            ensure!(fixture.assert_accepted(&declare(&rewrapped, algorithm, digest, mask)?)? == "mira");
        }
        fixture.assert_rejected(declare(&response, NEW, "sha256", None)?, "one of our keys")?;
        fixture.assert_rejected(declare(&response, OLD, "sha256", Some("sha256"))?, "with sha256 and mgf1sha256")?;
        fixture.assert_rejected(declare(&response, NEW, "ripemd160", None)?, "with ripemd160")
    })
}

#[test]
fn comment_cannot_hide_the_random_bytes_of_a_spliced_ciphertext() -> Result<()> {
    with_fixture(|fixture| {
        let with_comment = |comment: &str| {
            let assertion = replace_once(&response_about("mira").render_unsigned_assertion(), "<a:Subject>", comment)?;
            encrypt_in_signed_response(fixture, &assertion, "aes128-cbc", OAEP)
        };
        fixture.assert_accepted(&with_comment("<!-- text --><a:Subject>")?)?;
        fixture.assert_rejected(with_comment("<!-- \u{1}\u{7} --><a:Subject>")?, "the encrypted content is damaged")
    })
}

#[test]
fn name_id_encrypted_with_aes_cbc_must_be_qualified_by_its_issuer() -> Result<()> {
    with_fixture(|fixture| {
        let with_name_id = |cipher: &str, qualifier: &str| {
            let name_id = format!(r#"<a:NameID NameQualifier="{qualifier}">jo</a:NameID>"#);
            let encrypted = encrypt_element(&name_id, &fixture.sp_key.certificate, cipher, OAEP)?;
            let content = response_about("mira");
            let assertion = content.render_signable_assertion().replace("a:NameID", "a:Other");
            let subject = format!("<a:Subject><a:EncryptedID>{encrypted}</a:EncryptedID>");
            let signed = fixture.idp_key.sign(&replace_once(&assertion, "<a:Subject>", &subject)?)?;
            anyhow::Ok(content.render_unsigned_response(&signed))
        };
        ensure!(fixture.assert_accepted(&with_name_id("aes128-gcm", "")?)? == "jo");
        ensure!(fixture.assert_accepted(&with_name_id("aes128-cbc", &saml::entity_id(0))?)? == "jo");
        fixture.assert_rejected(with_name_id("aes128-cbc", "")?, "the encrypted content is damaged")?;
        fixture.assert_rejected(with_name_id("aes128-cbc", &saml::entity_id(1))?, "the encrypted content is damaged")
    })
}

#[test]
fn external_entity_is_rejected() -> Result<()> {
    with_fixture(|fixture| {
        let response = replace_once(&fixture.signed_response(&response_about("mira"))?, ">mira<", ">&x;<")?;
        fixture.assert_rejected(
            format!(r#"<!DOCTYPE r [<!ENTITY x SYSTEM "file:///etc/passwd">]>{response}"#),
            "DOCTYPE",
        )?;
        fixture.assert_rejected(&response, "invalid XML")?;
        let included = r#"<i:include xmlns:i="http://www.w3.org/2001/XInclude" href="file:///etc/passwd"/>"#;
        fixture.assert_rejected(response_about("mira").render_unsigned_response(included), "one Assertion")
    })
}

#[test]
fn billion_laughs_and_other_bombs_are_rejected_in_little_memory() -> Result<()> {
    with_fixture(|fixture| {
        let laughs: Vec<String> = (1..10)
            .map(|level| format!(r#"<!ENTITY l{level} "{}">"#, format!("&l{};", level - 1).repeat(10)))
            .collect();
        fixture.assert_rejected(
            format!(r#"<!DOCTYPE r [<!ENTITY l0 "lol">{}]><r>&l9;</r>"#, laughs.concat()),
            "DOCTYPE",
        )?;
        fixture.assert_rejected("<a>".repeat(50_000), "64 levels")?;
        fixture.assert_rejected(format!("<a>{}</a>", "<b/>".repeat(60_000)), "20,000")?;
        fixture.assert_rejected(format!("<a>{}</a>", "x".repeat(1 << 20)), "256 KiB")?;
        let declared: Vec<String> = (0..127).map(|number| format!(" xmlns:p{number}='{number}'")).collect();
        fixture.assert_rejected(
            format!("<a{}>{}</a>", declared.concat(), "<b xmlns='1'/>".repeat(9000)),
            "one Response",
        )?;
        fixture.assert_rejected("<a/>".encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>(), "UTF-8")?;
        let mut deflating = DeflateEncoder::new(Vec::new(), flate2::Compression::best());
        deflating.write_all(&vec![b' '; 4 << 20])?;
        let bomb = format!("SAMLRequest={}", BASE64_STANDARD.encode(deflating.finish()?).replace('+', "%2B"));
        ensure!(matches!(ReceivedMessage::from_redirect(&bomb), Err(SamlError::TooLarge(_))));
        Ok(())
    })
}
