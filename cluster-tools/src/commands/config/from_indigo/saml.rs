//! Translates SAML sign-in into one identity source with INDIGO IAM's entity ID and key, so that no identity provider
//! has to register the service again.

use std::collections::BTreeMap;

use super::ScriptLine;
use super::indigo_config::IndigoConfig;
use super::notes::MigrationNotes;
use super::realm_script::{is_truthy, to_args, woadctl_line};

const KEY_FILE: &str = "saml-key.pem";
const SIGNERS_FILE: &str = "metadata-signers.pem";
const METADATA_FILE: &str = "institute.xml";
/// INDIGO IAM's default attributes for identifying a user.
const DEFAULT_ID_ATTRIBUTES: &str = "eduPersonUniqueId,eduPersonTargetedId,eduPersonPrincipalName";

/// A source of SAML metadata: a URL or a file.
struct MetadataFeed {
    location: String,
    categories: Vec<&'static str>,
}

fn read_feeds(config: &IndigoConfig, value: impl Fn(&'static str) -> String) -> Vec<MetadataFeed> {
    let mut sources: BTreeMap<String, BTreeMap<String, String>> = BTreeMap::new();
    for (name, value) in config.entries_under("saml") {
        if let Some((index, rest)) = name.strip_prefix("idpmetadata[").and_then(|rest| rest.split_once("].")) {
            sources.entry(index.to_owned()).or_default().insert(rest.to_owned(), value);
        }
    }
    let to_feed = |[location, sirtfi, research]: [String; 3]| {
        let categories = [("sirtfi", sirtfi), ("research-and-scholarship", research)];
        MetadataFeed {
            location,
            categories: categories.into_iter().filter(|(_, flag)| is_truthy(flag)).map(|(name, _)| name).collect(),
        }
    };
    let listed = sources.values().map(|properties| {
        ["metadataurl", "requiresirtfi", "requirers"].map(|name| properties.get(name).cloned().unwrap_or_default())
    });
    let single = sources.is_empty().then(|| {
        ["IAM_SAML_IDP_METADATA", "IAM_SAML_METADATA_REQUIRE_SIRTFI", "IAM_SAML_METADATA_REQUIRE_RS"].map(value)
    });
    listed.chain(single).map(to_feed).filter(|feed| !feed.location.is_empty()).collect()
}

/// Returns the options that specify the metadata, and the step that the operator must take first.
fn metadata_options(feeds: &[MetadataFeed], notes: &mut MigrationNotes) -> (Vec<String>, String) {
    let (fetched, files): (Vec<&MetadataFeed>, Vec<&MetadataFeed>) =
        feeds.iter().partition(|feed| feed.location.starts_with("http"));
    for file in files.iter().skip(usize::from(fetched.is_empty())) {
        notes.add_action(format!(
            "the SAML metadata in {} needs an identity source of its own: --preset saml --metadata-file",
            file.location
        ));
    }
    if let (true, Some(file)) = (fetched.is_empty(), files.first()) {
        let first = format!(
            "Copy {} to {METADATA_FILE}; if it is a federation's metadata, see docs/administer/saml.md.",
            file.location
        );
        return (to_args(&["--preset", "saml", "--metadata-file", METADATA_FILE]), first);
    }
    let mut options = to_args(&["--preset", "edugain", "--metadata-certificates-file", SIGNERS_FILE]);
    for feed in fetched {
        if feed.location.starts_with("http:") {
            notes.add_action(format!("{} will be fetched over https: check that it is available there", feed.location));
        }
        options.extend(to_args(&["--metadata-urls", &feed.location.replacen("http:", "https:", 1)]));
    }
    (
        options,
        format!(
            "Write the certificates that sign the metadata to {SIGNERS_FILE}; for a single identity provider \
             without any, use --preset saml."
        ),
    )
}

/// Returns the command that creates the identity source.
pub(super) fn build_script(config: &IndigoConfig, realm: &str, notes: &mut MigrationNotes) -> Vec<ScriptLine> {
    let config_value = |name: &'static str| config.get(name).map_or_default(|(_, value)| value);
    let config_value_or = |name: &'static str, default: &str| {
        Some(config_value(name)).filter(|value| !value.is_empty()).unwrap_or_else(|| default.to_owned())
    };
    let feeds = read_feeds(config, config_value);
    let Some(first) = feeds.first() else {
        if !config_value("IAM_SAML_ENTITY_ID").is_empty() {
            notes.add_action(
                "SAML sign-in is skipped: no file specifies the identity providers' metadata (IAM_SAML_IDP_METADATA)"
                    .to_owned(),
            );
        }
        return Vec::new();
    };
    if feeds.iter().any(|feed| feed.categories != first.categories) {
        notes.add_action(
            "the SAML metadata sources require different categories; in Woad, each must meet all of them".to_owned(),
        );
    }
    let mut categories: Vec<&str> = feeds.iter().flat_map(|feed| feed.categories.clone()).collect();
    categories.sort_unstable();
    categories.dedup();
    let provisions_users = is_truthy(&config_value("IAM_SAML_JIT_ACCOUNT_PROVISIONING_ENABLED"));
    let trusts_all = config_value_or("IAM_SAML_JIT_ACCOUNT_PROVISIONING_TRUSTED_IDPS", "all") == "all";
    if provisions_users && !trusts_all {
        notes.add_action(
            "users of all identity providers must request an account: give the trusted providers an \
            identity source with --jit create"
                .to_owned(),
        );
    }
    let name_id = config_value_or("IAM_SAML_NAMEID_POLICY", "transient").to_lowercase();
    let mut line = to_args(&["source", "create", realm, "saml", "--untested", "--saml-key-file", KEY_FILE]);
    let (sources, preparation) = metadata_options(&feeds, notes);
    line.extend(sources);
    let options = [
        ("--entity-id", config_value_or("IAM_SAML_ENTITY_ID", "urn:iam:iam-devel")),
        ("--name", config_value("IAM_SAML_LOGIN_BUTTON_TEXT")),
        ("--button", config_value("IAM_SAML_WAYF_LOGIN_BUTTON_VISIBLE")),
        ("--id-from", config_value_or("IAM_SAML_ID_RESOLVERS", DEFAULT_ID_ATTRIBUTES).replace(',', " ")),
        ("--name-id", if ["persistent", "transient"].contains(&name_id.as_str()) { name_id } else { String::new() }),
        ("--categories", categories.join(" ")),
        ("--sync-every", config_value("IAM_SAML_METADATA_REFRESH_PERIOD_SEC")),
        ("--jit", if provisions_users && trusts_all { "create".to_owned() } else { String::new() }),
        // INDIGO IAM trusts the email addresses of the users that it provisions, and never checks a user with the
        // identity provider again.
        ("--trust-emails", (provisions_users && trusts_all).to_string()),
        ("--reauth-interval", "0".to_owned()),
    ];
    let listed = config_value("IAM_SAML_IDP_ENTITY_ID_WHITELIST");
    let listed = listed.split(',').map(|entity_id| ("--idps", entity_id.trim().to_owned()));
    line.extend(
        options
            .into_iter()
            .chain(listed)
            .filter(|(_, value)| !value.is_empty())
            .flat_map(|(option, value)| to_args(&[option, &value])),
    );
    let key = format!(
        "Export the key {} of {} to {KEY_FILE}, as docs/administer/saml.md shows.",
        config_value_or("IAM_SAML_KEY_ID", "iam"),
        config_value_or("IAM_SAML_KEYSTORE", "the keystore")
    );
    to_args(&[&key, &preparation]).into_iter().map(ScriptLine::Comment).chain([woadctl_line(&line)]).collect()
}
