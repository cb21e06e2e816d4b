//! Reports the attributes of users and groups that are not imported. Every attribute is reported unless it is listed
//! here.

use std::collections::BTreeMap;

use super::entry::LdifEntry;
use crate::import::{ImportPlan, RowVerdict};
use crate::units::pluralise;

/// The attributes that are imported from one kind of entry.
pub(super) struct ImportedAttributes {
    /// The name of the kind, for the report.
    kind: &'static str,
    /// The attributes that are imported with all their values.
    multi_valued: &'static str,
    /// The attributes of which one value is imported. Those that are joined by `|` are alternatives.
    single_valued: &'static str,
}

pub(super) const USER_ATTRIBUTES: ImportedAttributes = ImportedAttributes {
    kind: "user",
    multi_valued: "mail sshpublickey telephonenumber mobile",
    single_valued: "uid|samaccountname givenname sn displayname cn title o|company preferredlanguage userpassword \
        entryuuid employeenumber|employeeid department gidnumber pwdaccountlockedtime nsaccountlock useraccountcontrol \
        accountexpires shadowexpire pwdreset",
};
pub(super) const GROUP_ATTRIBUTES: ImportedAttributes = ImportedAttributes {
    kind: "group",
    multi_valued: "member uniquemember memberuid",
    single_valued: "cn description gidnumber entryuuid",
};

/// The attributes that the directory keeps for its own use, or derives from others.
const HARMLESS_ATTRIBUTES: &str = "dn version changetype objectclass structuralobjectclass entrydn entrycsn contextcsn \
    creatorsname createtimestamp modifiersname modifytimestamp subschemasubentry hassubordinates numsubordinates entryid \
    parentid entryusn nsuniqueid distinguishedname name instancetype objectcategory whencreated whenchanged usncreated \
    usnchanged dscorepropagationdata samaccounttype codepage countrycode badpwdcount badpasswordtime lastlogon lastlogoff \
    lastlogontimestamp logoncount pwdchangedtime pwdfailuretime shadowlastchange";

/// Parts of the names of attributes by which other directories close an account.
const STATUS_HINTS: [&str; 6] = ["lock", "disable", "inactive", "expir", "endtime", "status"];

/// Returns whether an attribute that is not imported may close an account.
fn may_close_account(name: &str, values: &[String]) -> bool {
    // Samba marks a disabled account with D, and a locked one with L.
    if name == "sambaacctflags" {
        return values.iter().any(|flags| flags.contains(['D', 'L']));
    }
    let is_off = |value: &String| ["0", "-1", "false"].iter().any(|off| off.eq_ignore_ascii_case(value.trim()));
    !name.contains("password") && STATUS_HINTS.iter().any(|hint| name.contains(hint)) && !values.iter().all(is_off)
}

/// The attributes that lose values.
#[derive(Default)]
pub(super) struct UnusedAttributes {
    /// The number of entries, by kind of entry and attribute, and by whether one value is imported.
    counts: BTreeMap<(&'static str, String, bool), usize>,
    /// The names of the users, by the attribute that may close their accounts.
    possibly_closed: BTreeMap<String, Vec<String>>,
}

impl UnusedAttributes {
    pub(super) fn add(&mut self, entry: &LdifEntry, imported: &ImportedAttributes) {
        for (name, values) in &entry.values {
            let is_listed = |names: &str| names.split(' ').any(|listed| listed == name);
            let is_read =
                |names: &str| names.split('|').find(|alternative| entry.has(alternative)) == Some(name.as_str());
            let is_single_valued = imported.single_valued.split(' ').any(is_read);
            let is_complete = is_listed(imported.multi_valued) || (is_single_valued && values.len() == 1);
            if is_complete || is_listed(HARMLESS_ATTRIBUTES) {
                continue;
            }
            if entry.is_user() && may_close_account(name, values) {
                self.possibly_closed.entry(name.clone()).or_default().push(entry.user_name().to_owned());
            } else {
                *self.counts.entry((imported.kind, name.clone(), is_single_valued)).or_default() += 1;
            }
        }
    }

    pub(super) fn report(self, plan: &mut ImportPlan) {
        for (name, users) in self.possibly_closed {
            let reason = "this attribute is not imported, but may close accounts: check these users";
            plan.report_row(RowVerdict::Urgent, (&format!("attribute {name}"), &users.join(", ")), reason);
        }
        for ((kind, name, is_single_valued), count) in self.counts {
            let (verdict, reason) = match name.as_str() {
                _ if is_single_valued => (RowVerdict::Altered, "only the first value is imported"),
                "memberof" => (RowVerdict::LeftBehind, "memberships are read only from the groups in the file"),
                _ => (RowVerdict::LeftBehind, "this attribute is not imported"),
            };
            plan.report_row(verdict, (&format!("attribute {name}"), &pluralise(count, kind)), reason);
        }
    }
}
