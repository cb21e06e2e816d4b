//! Sign-in by SAML: one identity manager with INDIGO IAM's entity id and key, so that no institute has to register anything anew.

use std::collections::BTreeMap;

use super::Step;
use super::given::AllGiven;
use super::notes::Notes;
use super::realm::{command, is_yes, words};

const KEY_FILE: &str = "saml-key.pem";
const SIGNERS_FILE: &str = "metadata-signers.pem";
const METADATA_FILE: &str = "institute.xml";
/// INDIGO IAM's default.
const IDENTIFIERS: &str = "eduPersonUniqueId,eduPersonTargetedId,eduPersonPrincipalName";

/// One source of metadata.
struct Feed {
    address: String,
    categories: Vec<&'static str>,
}

fn feeds(given: &AllGiven, value: impl Fn(&'static str) -> String) -> Vec<Feed> {
    let mut all: BTreeMap<String, BTreeMap<String, String>> = BTreeMap::new();
    for (name, value) in given.below("saml") {
        if let Some((place, rest)) = name.strip_prefix("idpmetadata[").and_then(|rest| rest.split_once("].")) {
            all.entry(place.to_owned()).or_default().insert(rest.to_owned(), value);
        }
    }
    let feed = |[address, sirtfi, research]: [String; 3]| {
        let categories = [("sirtfi", sirtfi), ("research-and-scholarship", research)];
        Feed {
            address,
            categories: categories.into_iter().filter(|(_, is)| is_yes(is)).map(|(name, _)| name).collect(),
        }
    };
    let listed = all.values().map(|one| {
        ["metadataurl", "requiresirtfi", "requirers"].map(|name| one.get(name).cloned().unwrap_or_default())
    });
    let single = all.is_empty().then(|| {
        ["IAM_SAML_IDP_METADATA", "IAM_SAML_METADATA_REQUIRE_SIRTFI", "IAM_SAML_METADATA_REQUIRE_RS"].map(value)
    });
    listed.chain(single).map(feed).filter(|feed| !feed.address.is_empty()).collect()
}

/// The options that name the metadata, and what has to be done for them first.
fn sources(feeds: &[Feed], notes: &mut Notes) -> (Vec<String>, String) {
    let (fetched, files): (Vec<&Feed>, Vec<&Feed>) = feeds.iter().partition(|feed| feed.address.starts_with("http"));
    for file in files.iter().skip(usize::from(fetched.is_empty())) {
        notes.see_to(format!(
            "the SAML metadata in {} need an identity manager of their own: --preset saml --metadata-file",
            file.address
        ));
    }
    if let (true, Some(file)) = (fetched.is_empty(), files.first()) {
        let first = format!("Copy {} to {METADATA_FILE}; if it is a federation's, see docs/saml.md.", file.address);
        return (words(&["--preset", "saml", "--metadata-file", METADATA_FILE]), first);
    }
    let mut options = words(&["--preset", "edugain", "--metadata-certificates-file", SIGNERS_FILE]);
    for feed in fetched {
        if feed.address.starts_with("http:") {
            notes.see_to(format!("{} is fetched by https: see that it answers so", feed.address));
        }
        options.extend(words(&["--metadata-urls", &feed.address.replacen("http:", "https:", 1)]));
    }
    (
        options,
        format!(
            "Write the certificates that sign the metadata into {SIGNERS_FILE}; for one institute without any, say --preset saml."
        ),
    )
}

/// The command that makes it.
pub(super) fn steps(given: &AllGiven, realm: &str, notes: &mut Notes) -> Vec<Step> {
    let value = |name: &'static str| given.get(name).map(|(_, value)| value).unwrap_or_default();
    let or = |name: &'static str, default: &str| {
        Some(value(name)).filter(|value| !value.is_empty()).unwrap_or_else(|| default.to_owned())
    };
    let feeds = feeds(given, value);
    let Some(first) = feeds.first() else {
        if !value("IAM_SAML_ENTITY_ID").is_empty() {
            notes.see_to(
                "sign-in by SAML is left out: no file names the institutes' metadata (IAM_SAML_IDP_METADATA)"
                    .to_owned(),
            );
        }
        return Vec::new();
    };
    if feeds.iter().any(|feed| feed.categories != first.categories) {
        notes.see_to(
            "the sources of SAML metadata ask for different categories; here each has to meet all of them".to_owned(),
        );
    }
    let mut categories: Vec<&str> = feeds.iter().flat_map(|feed| feed.categories.clone()).collect();
    categories.sort_unstable();
    categories.dedup();
    let creates = is_yes(&value("IAM_SAML_JIT_ACCOUNT_PROVISIONING_ENABLED"));
    let trusts_all = or("IAM_SAML_JIT_ACCOUNT_PROVISIONING_TRUSTED_IDPS", "all") == "all";
    if creates && !trusts_all {
        notes.see_to("people of all institutes apply for an account: give the trusted ones an identity manager with --newcomers create".to_owned());
    }
    let name_id = or("IAM_SAML_NAMEID_POLICY", "transient").to_lowercase();
    let (mut line, (sources, before)) =
        (words(&["idm", "create", realm, "saml", "--untested", "--saml-key-file", KEY_FILE]), sources(&feeds, notes));
    line.extend(sources);
    let options = [
        ("--entity-id", or("IAM_SAML_ENTITY_ID", "urn:iam:iam-devel")),
        ("--name", value("IAM_SAML_LOGIN_BUTTON_TEXT")),
        ("--button", value("IAM_SAML_WAYF_LOGIN_BUTTON_VISIBLE")),
        ("--id-from", or("IAM_SAML_ID_RESOLVERS", IDENTIFIERS).replace(',', " ")),
        ("--name-id", if ["persistent", "transient"].contains(&name_id.as_str()) { name_id } else { String::new() }),
        ("--categories", categories.join(" ")),
        ("--sync-every", value("IAM_SAML_METADATA_REFRESH_PERIOD_SEC")),
        ("--newcomers", if creates && trusts_all { "create".to_owned() } else { String::new() }),
        // INDIGO IAM takes the addresses of those whom it makes an account for, and never asks an institute again.
        ("--trust-addresses", if creates && trusts_all { "true".to_owned() } else { String::new() }),
        ("--vouches-for", "0".to_owned()),
    ];
    let listed = value("IAM_SAML_IDP_ENTITY_ID_WHITELIST");
    let listed = listed.split(',').map(|entity_id| ("--institutes", entity_id.trim().to_owned()));
    line.extend(
        options
            .into_iter()
            .chain(listed)
            .filter(|(_, value)| !value.is_empty())
            .flat_map(|(option, value)| words(&[option, &value])),
    );
    let key = format!(
        "Export the key {} of {} to {KEY_FILE}, as docs/saml.md shows.",
        or("IAM_SAML_KEY_ID", "iam"),
        or("IAM_SAML_KEYSTORE", "the keystore")
    );
    words(&[&key, &before]).into_iter().map(Step::Comment).chain([command(&line)]).collect()
}
