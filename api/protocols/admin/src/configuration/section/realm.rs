//! The single-item sections of a realm: its names, its settings and its acceptable use policy.

use raft_store_core::{Read, Tx};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use woad_admin_api::configuration::{Difference, Fields};
use woad_identity::access::{self, Right};
use woad_identity::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::references::with_group_names;
use woad_identity::rules::{self, Renewal, RulesPatch};
use woad_identity::step::Step as _;

use crate::configuration::item::{Asking, Item, Outcome, Written, all_fields, fields, parsed};

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Names {
    display_name: Option<String>,
    issuer: Option<String>,
    hosts: Option<Vec<String>>,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct RulesOfUse {
    url: String,
    text: String,
    description: String,
    validity_days: u32,
    reminder_days: Vec<u32>,
}

fn differing(name: &str, stored: &Fields, wanted: &Fields) -> Option<Difference> {
    let (from, to) = (stored.get(name).cloned().unwrap_or_default(), wanted.get(name)?.clone());
    (from != to).then(|| Difference { field: name.to_owned(), from, to })
}

pub(super) fn read(read: &impl Read, asking: &Asking) -> Outcome<Item> {
    let row = asking.realm(read)?.row;
    let names = Names { display_name: Some(row.display_name), issuer: Some(row.issuer), hosts: Some(row.hosts) };
    Ok(Item::new(&asking.realm, all_fields(&names)))
}

pub(super) fn write(tx: &mut Tx<'_>, asking: &Asking, wanted: &Fields) -> Outcome<Written> {
    let (Names { display_name, .. }, stored) = (parsed(wanted)?, read(tx, asking)?.fields);
    realm::update(tx, &asking.realm, &RealmPatch { display_name, ..RealmPatch::default() }, None, &asking.caller)
        .step()?;
    let compared = ["issuer", "hosts"].iter().filter_map(|name| differing(name, &stored, wanted)).collect();
    Ok(Written { compared, ..Written::default() })
}

pub(super) fn read_settings(read: &impl Read, asking: &Asking) -> Outcome<Item> {
    Ok(Item::new(
        &asking.realm,
        all_fields(&SettingsPatch::from(&with_group_names(read, &asking.realm(read)?)?.settings()?)),
    ))
}

/// Writes the settings that the files specify. Omitted settings stay unchanged, so that a release with different
/// defaults does not change the plan.
pub(super) fn write_settings(tx: &mut Tx<'_>, asking: &Asking, wanted: &Fields) -> Outcome<Written> {
    let is_operator = access::which(tx, &asking.realm, &asking.caller, &[Right::Operate])? == [true];
    let (stored, mut changed, mut written) = (read_settings(tx, asking)?.fields, Fields::new(), Written::default());
    for name in wanted.keys() {
        let one = Fields::from_iter([(name.clone(), wanted.get(name).cloned().unwrap_or(Value::Null))]);
        let is_own = parsed::<SettingsPatch>(&one)?.right() != Right::Operate;
        match differing(name, &stored, wanted) {
            Some(_) if is_own || is_operator => changed.extend(one),
            other => written.compared.extend(other),
        }
    }
    let patch = RealmPatch { settings: parsed(&changed)?, ..RealmPatch::default() };
    realm::update(tx, &asking.realm, &patch, None, &asking.caller).step()?;
    Ok(written)
}

pub(super) fn read_rules(read: &impl Read, asking: &Asking) -> Outcome<Option<Item>> {
    Ok(rules::get(read, &asking.realm)?.map(|rules::Rules { row, terms }| {
        let (url, text, description, reminder_days) = (row.url, row.text, row.description, row.reminder_days);
        Item::new(
            &asking.realm,
            fields(&RulesOfUse { url, text, description, validity_days: terms.validity_days, reminder_days }),
        )
    }))
}

pub(super) fn write_rules(tx: &mut Tx<'_>, asking: &Asking, wanted: &Fields) -> Outcome<()> {
    let RulesOfUse { url, text, description, validity_days, reminder_days } = parsed(wanted)?;
    let patch = RulesPatch {
        url: Some(url),
        text: Some(text),
        description: Some(description),
        validity_days: Some(validity_days),
        reminder_days: Some(reminder_days),
        renewal: Renewal::Usual,
    };
    rules::set(tx, &asking.realm, &patch, &asking.caller).step()?;
    Ok(())
}

pub(super) fn delete_rules(tx: &mut Tx<'_>, asking: &Asking) -> Outcome<()> {
    Ok(rules::remove(tx, &asking.realm, &asking.caller).step()?)
}
