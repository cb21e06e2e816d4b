//! Tests XML signature wrapping attacks, in which an element signed by the IdP stays in the document while a forged one
//! is meant to be read.

use anyhow::{Context as _, Result, ensure};
use woad_tests::saml::SamlResponseBuilder;

use crate::{replace_once, response_about, with_fixture};

const SIGNATURE_END: &str = "</ds:Signature>";

/// Returns the first signature of a document, and the document without it.
fn split_signature(signed: &str) -> Result<(String, String)> {
    let start = signed.find("<ds:Signature").context("no signature")?;
    let end = signed.find(SIGNATURE_END).context("no end")? + SIGNATURE_END.len();
    Ok((signed[start..end].to_owned(), format!("{}{}", &signed[..start], &signed[end..])))
}

/// Inserts content after the first `Issuer`, where a signature belongs.
fn insert_after_issuer(element: &str, content: &str) -> Result<String> {
    replace_once(element, "</a:Issuer>", &format!("</a:Issuer>{content}"))
}

/// Returns variants of a forged element that carry the signature of a genuine one, with the genuine element in each
/// position where a verifier might find it.
fn wrapping_variants(forged: &str, genuine: &str) -> Result<Vec<String>> {
    let (signature, bare) = split_signature(genuine)?;
    let wrap_in_object =
        |content: &str| signature.replace(SIGNATURE_END, &format!("<ds:Object>{content}</ds:Object>{SIGNATURE_END}"));
    let contents = [
        signature.clone(),
        signature.replace(SIGNATURE_END, &format!("{bare}{SIGNATURE_END}")),
        wrap_in_object(&bare),
        wrap_in_object(genuine),
        format!("{bare}{signature}"),
        format!("{signature}<a:Advice>{bare}</a:Advice>"),
        format!("<a:Advice>{genuine}</a:Advice>"),
        genuine.to_owned(),
    ];
    contents.iter().map(|content| insert_after_issuer(forged, content)).collect()
}

#[test]
fn wrapped_assertions_and_responses_are_rejected() -> Result<()> {
    with_fixture(|fixture| {
        let mira = response_about("mira");
        let assertion = fixture.idp_key.sign(&mira.render_signable_assertion())?;
        let response = fixture.idp_key.sign(&mira.render_signable_response(&mira.render_unsigned_assertion()))?;
        ensure!(
            fixture.assert_accepted(&mira.render_unsigned_response(&assertion))? == "mira"
                && fixture.assert_accepted(&response)? == "mira"
        );
        for (own_id, response_id) in [(mira.id.as_str(), "_response"), ("_forged", "_other")] {
            let forged =
                SamlResponseBuilder { id: own_id.to_owned(), ..response_about("root") }.render_unsigned_assertion();
            let siblings = [
                format!("{forged}{assertion}"),
                format!("{assertion}{forged}"),
                format!("<p:Extensions>{assertion}</p:Extensions>{forged}"),
            ];
            let mut variants: Vec<String> = wrapping_variants(&forged, &assertion)?
                .iter()
                .chain(&siblings)
                .map(|variant| mira.render_unsigned_response(variant))
                .collect();
            variants.extend(wrapping_variants(
                &mira.render_unsigned_response(&forged).replace("_response", response_id),
                &response,
            )?);
            variants.push(replace_once(&response, "</p:Response>", &format!("{forged}</p:Response>"))?);
            variants.push(replace_once(
                &response,
                SIGNATURE_END,
                &format!("<ds:Object>{forged}</ds:Object>{SIGNATURE_END}"),
            )?);
            variants
                .iter()
                .try_for_each(|variant| fixture.assert_rejected(variant, "").with_context(|| variant.clone()))?;
        }
        Ok(())
    })
}

#[test]
fn signature_is_valid_only_for_its_enclosing_element() -> Result<()> {
    with_fixture(|fixture| {
        let mira = response_about("mira");
        let (signature, bare) = split_signature(&fixture.idp_key.sign(&mira.render_signable_assertion())?)?;
        fixture.assert_rejected(
            insert_after_issuer(&mira.render_unsigned_response(&bare), &signature)?,
            "does not refer",
        )?;
        // A signed response without an assertion, with an assertion inserted into the part that the signature does not
        // cover.
        let empty_response = fixture.idp_key.sign(&mira.render_signable_response(""))?;
        fixture.assert_rejected(
            replace_once(&empty_response, SIGNATURE_END, &format!("<ds:Object>{bare}</ds:Object>{SIGNATURE_END}"))?,
            "one Assertion",
        )?;
        let rebound = replace_once(&fixture.signed_response(&mira)?, "<a:NameID", r#"<a:NameID xmlns:a="urn:other""#)?;
        fixture.assert_rejected(rebound, "modified after")
    })
}
