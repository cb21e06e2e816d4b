//! Imports groups with their labels and attributes.

use serde_json::json;
use woad_admin_api::import::{ImportRecordKind, ImportedGroup};

use super::super::plan::parse_typed;
use super::super::{ImportPlan, RowVerdict};
use super::labels::{map_attributes, map_labels};
use super::{IndigoDatabase, group_key};

pub(super) fn add_to_plan(plan: &mut ImportPlan, database: &IndigoDatabase<'_>) {
    let all_labels = database.dump.index_by("iam_group_labels", "group_id");
    let all_attributes = database.dump.index_by("iam_group_attrs", "group_id");
    for row in database.dump.rows("iam_group") {
        let location = row.location("id");
        let name = row.text("name");
        let parent = database.groups.find_first(row.text("parent_group_id"));
        let leaf = parent.and_then(|parent| name.strip_prefix(parent.text("name"))?.strip_prefix('/')).unwrap_or(name);
        let group = json!({
            "id": row.text("uuid"), "parent": parent.map(group_key), "name": leaf, "description": row.text("description"),
            "labels": map_labels(&all_labels, row.text("id")), "attributes": map_attributes(&all_attributes, row.text("id")),
        });
        match parse_typed::<ImportedGroup>(group) {
            Ok(mut group) => {
                group.labels.sort_by_key(|label| (label.0.prefix.clone(), label.0.name.clone()));
                let before = group.labels.len();
                group.labels.dedup_by_key(|label| (label.0.prefix.clone(), label.0.name.clone()));
                if group.labels.len() != before {
                    plan.report_row(
                        RowVerdict::Altered,
                        (&location, name),
                        "only the first of two labels with the same name is imported",
                    );
                }
                let depth = std::iter::successors(parent, |ancestor| {
                    database.groups.find_first(ancestor.text("parent_group_id"))
                })
                .take(64)
                .count();
                plan.add_at_depth(depth, (&location, name), group_key(row), ImportRecordKind::Group(group));
            }
            Err(reason) => plan.reject((&location, name), reason),
        }
        if row.is_true("default_group") {
            plan.report_row(
                RowVerdict::Altered,
                (&location, name),
                "new users join it only if it is listed in woadctl realm update --default-groups",
            );
        }
    }
}
