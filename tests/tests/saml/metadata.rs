//! Tests SAML metadata as federations sign it.

use anyhow::{Result, ensure};
use woad_saml::{SamlError, certificate, metadata};
use woad_tests::saml::{self, entity_descriptor, federation_metadata, signature_template};

use crate::{replace_once, with_fixture};

/// Returns the entity ID of each usable entity, and the reason for each one that is skipped.
fn read_entities(document: &str) -> Result<Vec<String>> {
    let mut collected = Vec::new();
    metadata::read_idps(document.as_bytes(), saml::unix_now(), |result| {
        collected.push(result.map_or_else(|unusable| unusable.reason, |idp| idp.entity_id));
        true
    })?;
    Ok(collected)
}

#[test]
fn metadata_is_valid_only_if_complete_signed_and_unexpired() -> Result<()> {
    with_fixture(|fixture| {
        let verify = |document: &str| {
            metadata::verify(
                document.as_bytes(),
                &certificate::parse_pem(&fixture.idp_key.certificate),
                saml::unix_now(),
            )
        };
        let entities = || (0..3).map(|number| entity_descriptor(number, &[&fixture.sp_key], &[]));
        let valid_metadata = federation_metadata(&fixture.idp_key, entities(), 600)?;
        ensure!(
            verify(&valid_metadata)?.is_some_and(|end| end > saml::unix_now())
                && verify(&valid_metadata.replace('\n', "\r\n")).is_ok()
        );
        ensure!(verify(&replace_once(&valid_metadata, "u2.example", "u3.example")?) == Err(SamlError::DigestMismatch));
        ensure!(verify(&federation_metadata(&fixture.sp_key, entities(), 600)?) == Err(SamlError::InvalidSignature));
        ensure!(verify(&federation_metadata(&fixture.idp_key, entities(), -1)?) == Err(SamlError::Expired));
        ensure!(verify(&entity_descriptor(0, &[&fixture.idp_key], &[])) == Err(SamlError::Unsigned));
        ensure!(verify("<!DOCTYPE html><html></html>") == Err(SamlError::Doctype));
        ensure!(
            verify(&valid_metadata[..valid_metadata.len() - 30]).is_err()
                && verify(&format!("{valid_metadata}{valid_metadata}")).is_err()
        );
        // Content that the signature does not cover is not read.
        let smuggled = replace_once(
            &valid_metadata,
            "</ds:Signature>",
            &format!("<ds:Object>{}</ds:Object></ds:Signature>", entity_descriptor(9, &[&fixture.sp_key], &[])),
        )?;
        ensure!(verify(&smuggled).is_ok() && read_entities(&smuggled)? == [0, 1, 2].map(saml::entity_id));
        Ok(())
    })
}

#[test]
fn metadata_is_read_as_other_tools_sign_and_nest_it() -> Result<()> {
    with_fixture(|fixture| {
        let signature = replace_once(&signature_template(""), "URI=\"#\"", "URI=\"\"")?;
        let signature = replace_once(&signature, "2001/10/xml-exc-c14n#", "TR/2001/REC-xml-c14n-20010315")?;
        let signature = replace_once(
            &signature,
            "Algorithm=\"http://www.w3.org/2001/10/xml-exc-c14n#",
            "Algorithm=\"http://www.w3.org/2001/10/xml-exc-c14n#WithComments",
        )?;
        let idp = |number| entity_descriptor(number, &[&fixture.sp_key], &[]);
        let content = [
            format!("<EntitiesDescriptor>{}</EntitiesDescriptor>", idp(0)),
            format!(r#"<EntitiesDescriptor validUntil="2001-01-01T00:00:00">{}</EntitiesDescriptor>"#, idp(1)),
            idp(2).replace("IDPSSODescriptor", "SPSSODescriptor"),
            idp(3).replace("Location=\"https:", "Location=\"javascript:"),
            entity_descriptor(4, &[], &[]),
        ];
        let root = r#"<EntitiesDescriptor xmlns="urn:oasis:names:tc:SAML:2.0:metadata" xmlns:xsd="urn:x" xmlns:unused="urn:y">"#;
        let signed = fixture
            .idp_key
            .sign(&format!("{root}\n<!-- by -->{signature}{}</EntitiesDescriptor>", content.concat()))?;
        metadata::verify(signed.as_bytes(), &certificate::parse_pem(&fixture.idp_key.certificate), saml::unix_now())?;
        let expected = [
            &saml::entity_id(0),
            "its validUntil has passed",
            "it has no https sign-in endpoint for HTTP-Redirect or HTTP-POST",
            "it has no signing certificate",
        ];
        ensure!(read_entities(&signed)? == expected, "{:?}", read_entities(&signed));
        Ok(())
    })
}

#[test]
fn entity_that_exceeds_a_limit_is_skipped_or_named() -> Result<()> {
    with_fixture(|fixture| {
        let idp = |number| entity_descriptor(number, &[&fixture.sp_key], &[]);
        let with_extension = |content: &str| idp(1).replacen("<Extensions>", &format!("<Extensions>{content}"), 1);
        let attributes = (0..200).map(|number| format!(" a{number}='1' xmlns:p{number}='urn:{number}'"));
        let attributes = attributes.collect::<Vec<_>>().concat();
        for (content, outcome) in [
            (format!("<a>{}</a>", "x".repeat(5 << 20)), "too large: at most 4 MiB per entity".to_owned()),
            (format!("<a{attributes}/>"), saml::entity_id(1)),
        ] {
            let document = federation_metadata(&fixture.idp_key, [idp(0), with_extension(&content), idp(2)], 600)?;
            let signers = certificate::parse_pem(&fixture.idp_key.certificate);
            metadata::verify(document.as_bytes(), &signers, saml::unix_now())?;
            ensure!(read_entities(&document)? == [saml::entity_id(0), outcome, saml::entity_id(2)]);
        }
        let signed = federation_metadata(&fixture.idp_key, [idp(0), with_extension("<a/>")], 600)?;
        let too_deep = replace_once(&signed, "<a/>", &"<a>".repeat(300))?;
        let signers = certificate::parse_pem(&fixture.idp_key.certificate);
        let error =
            metadata::verify(too_deep.as_bytes(), &signers, saml::unix_now()).map_err(|error| error.to_string());
        ensure!(error.as_ref().is_err_and(|error| error.ends_with(&saml::entity_id(1))), "{error:?}");
        Ok(())
    })
}
