//! Tests XML signature wrapping attacks, in which an element signed by the IdP stays in the document while a forged one
//! is meant to be read.

use anyhow::{Context as _, Result, ensure};
use woad_tests::saml::Saying;

use crate::{about, edited, with_parties};

const END: &str = "</ds:Signature>";

/// Returns the first signature of a document, and the document without it.
fn apart(signed: &str) -> Result<(String, String)> {
    let (start, end) =
        (signed.find("<ds:Signature").context("no signature")?, signed.find(END).context("no end")? + END.len());
    Ok((signed[start..end].to_owned(), format!("{}{}", &signed[..start], &signed[end..])))
}

/// Inserts content after the first `Issuer`, where a signature belongs.
fn holding(element: &str, content: &str) -> Result<String> {
    edited(element, "</a:Issuer>", &format!("</a:Issuer>{content}"))
}

/// Returns variants of a forged element that carry the signature of a genuine one, with the genuine element in each
/// position where a verifier might find it.
fn wrapped(forged: &str, genuine: &str) -> Result<Vec<String>> {
    let (signature, bare) = apart(genuine)?;
    let in_object = |content: &str| signature.replace(END, &format!("<ds:Object>{content}</ds:Object>{END}"));
    let contents = [
        signature.clone(),
        signature.replace(END, &format!("{bare}{END}")),
        in_object(&bare),
        in_object(genuine),
        format!("{bare}{signature}"),
        format!("{signature}<a:Advice>{bare}</a:Advice>"),
        format!("<a:Advice>{genuine}</a:Advice>"),
        genuine.to_owned(),
    ];
    contents.iter().map(|content| holding(forged, content)).collect()
}

#[test]
fn wrapped_assertions_and_responses_are_refused() -> Result<()> {
    with_parties(|it| {
        let mira = about("mira");
        let (assertion, response) =
            (it.key.sign(&mira.assertion(true))?, it.key.sign(&mira.response(&mira.assertion(false), true))?);
        ensure!(it.accepts(&mira.response(&assertion, false))? == "mira" && it.accepts(&response)? == "mira");
        for (own_id, response_id) in [(mira.id.as_str(), "_response"), ("_forged", "_other")] {
            let forged = Saying { id: own_id.to_owned(), ..about("root") }.assertion(false);
            let beside = [
                format!("{forged}{assertion}"),
                format!("{assertion}{forged}"),
                format!("<p:Extensions>{assertion}</p:Extensions>{forged}"),
            ];
            let mut all: Vec<String> =
                wrapped(&forged, &assertion)?.iter().chain(&beside).map(|one| mira.response(one, false)).collect();
            all.extend(wrapped(&mira.response(&forged, false).replace("_response", response_id), &response)?);
            all.push(edited(&response, "</p:Response>", &format!("{forged}</p:Response>"))?);
            all.push(edited(&response, END, &format!("<ds:Object>{forged}</ds:Object>{END}"))?);
            all.iter().try_for_each(|one| it.refuses(one, "").with_context(|| one.clone()))?;
        }
        Ok(())
    })
}

#[test]
fn a_signature_counts_only_for_the_element_that_holds_it() -> Result<()> {
    with_parties(|it| {
        let mira = about("mira");
        let (signature, bare) = apart(&it.key.sign(&mira.assertion(true))?)?;
        it.refuses(holding(&mira.response(&bare, false), &signature)?, "does not refer")?;
        // A signed response without an assertion, with an assertion inserted into the part that the signature does not
        // cover.
        let refusal = it.key.sign(&mira.response("", true))?;
        it.refuses(edited(&refusal, END, &format!("<ds:Object>{bare}</ds:Object>{END}"))?, "one Assertion")?;
        let rebound = edited(&it.response(&mira)?, "<a:NameID", r#"<a:NameID xmlns:a="urn:other""#)?;
        it.refuses(rebound, "changed after")
    })
}
