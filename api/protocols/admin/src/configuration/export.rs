//! Exports a configuration section, one page at a time.

use raft_store_core::{Freshness, View};
use woad_admin_api::configuration::{ConfigSection, ConfigSectionPage};
use woad_http::Problem;
use woad_identity::access::Permission;
use woad_identity::transaction_step;

use super::item::{ConfigContext, ConfigResult};
use super::section;
use crate::call::not_found;

/// Returns the items of a section that follow the name `after`.
///
/// # Errors
/// If the section does not exist, the caller lacks the permission, or the store fails.
pub async fn export_page(
    context: &ConfigContext,
    section: &str,
    after: Option<&str>,
) -> Result<ConfigSectionPage, Problem> {
    let section = ConfigSection::from_name(section).ok_or_else(|| not_found("section", "no-such-section"))?;
    let read = |view: &View<'_>| -> ConfigResult<ConfigSectionPage> {
        context.authorize(view, Permission::ReadRealm)?;
        let (names, next) = section::list_names(view, context, section, after)?;
        let mut page = ConfigSectionPage {
            next,
            position: view.audit_head(context.realm.as_str())?.count,
            ..ConfigSectionPage::default()
        };
        for name in names {
            let item = section::read(view, context, section, &name)?;
            page.items.extend(item.map(|item| (name, item.fields)));
        }
        Ok(page)
    };
    context
        .services
        .store
        .view(&context.request, Freshness::Linearizable, |view| transaction_step::split_abort(read(view)))
        .await?
        .value
}
