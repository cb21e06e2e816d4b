//! The tabs of the policy pages.

use woad_ui::i18n::Lang;

/// A tab of the access section.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AccessTab {
    ScopePolicies,
    Scopes,
    ExchangePolicies,
    Explain,
    CedarPolicies,
    SignInRules,
    Hooks,
}

/// A tab's URL and label, and whether it is the current tab.
pub(crate) type TabLink = (String, String, bool);

/// Returns the tabs of the access section.
pub(crate) fn tabs(lang: Lang, current: AccessTab) -> Vec<TabLink> {
    let tabs = [
        (AccessTab::ScopePolicies, "/access", "policy-tab-rules"),
        (AccessTab::Scopes, "/access/scopes", "policy-tab-scopes"),
        (AccessTab::ExchangePolicies, "/access/exchange", "policy-tab-exchange"),
        (AccessTab::CedarPolicies, "/access/policies", "app-policies-title"),
        (AccessTab::SignInRules, "/access/sign-in-rules", "sign-in-rules-title"),
        (AccessTab::Hooks, "/access/hooks", "hooks-title"),
        (AccessTab::Explain, "/access/why", "policy-tab-explain"),
    ];
    tabs.map(|(tab, href, key)| (href.to_owned(), lang.text(key), tab == current)).into()
}
