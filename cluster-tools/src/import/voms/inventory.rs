//! The tables and columns of VOMS Admin, up to its `admin_version` 6.

use crate::import::RowVerdict::{Altered, LeftBehind, NotCarried};
use crate::import::dump::SchemaInventory;

pub(super) const INVENTORY: SchemaInventory = SchemaInventory {
    imported: "\
        acl2: acl_id group_id defaultacl role_id; \
        acl2_permissions: acl_id permissions admin_id; \
        admins: adminid dn email_address ca; \
        attributes: a_id a_desc a_name; \
        aup: id name description reacceptanceperiod; \
        aup_acc_record: id aup_version_id usr_id last_acceptance_date valid; \
        aup_version: id aup_id version url text creationtime lastforcedreacceptancetime active; \
        ca: cid creation_time description subject_string; \
        certificate: id creation_time subject_string suspended suspended_reason suspension_reason_code ca_id usr_id; \
        certificate_request: certificate certificateissuer certificatesubject request_id; \
        group_attrs: a_id g_id a_value; \
        group_membership_req: groupname request_id; \
        groups: gid dn description parent must; \
        m: mapping_id gid rid userid; \
        membership_rem_req: reason request_id; \
        req: request_id approver_ca approver_dn completiondate creationdate expirationdate status requester_info_id \
            explanation user_message; \
        requester_info: id certificateissuer certificatesubject emailaddress institution name surname vomember; \
        role_attrs: a_id g_id r_id a_value; \
        role_membership_req: groupname rolename request_id; \
        roles: rid role; \
        usr: userid address creation_time dn email_address end_time institution name phone_number surname suspended \
            suspension_reason_code ca orgdb_id; \
        usr_attrs: a_id u_id a_value; \
        version: version admin_version; \
        vo_membership_req: confirmid request_id;",
    ignored_columns: &[
        (Altered, "Woad does not require the values of an attribute to be unique", "attributes.a_uniq"),
        (
            Altered,
            "these groups are not marked as restricted, so users can ask to join them like any other",
            "groups.restricted",
        ),
        (LeftBehind, "only the code of the reason is kept, in the label voms.suspension", "usr.suspension_reason"),
        (
            LeftBehind,
            "a registration request has no postal address or phone number",
            "requester_info.address requester_info.phonenumber",
        ),
    ],
    skipped_tables: &[
        (LeftBehind, "keep the dump for as long as you must retain these audit events", "audit_event audit_event_data"),
        (
            LeftBehind,
            "these email addresses received email about a group; in Woad, the group's managers do",
            "managers managers_groups",
        ),
        (NotCarried, "additional personal information is not imported", "personal_info"),
        (LeftBehind, "additional information in requests is not imported", "requester_personal_info"),
        (
            LeftBehind,
            "the old server's own bookkeeping",
            "notification notification_delivery notification_recipients periodic_notifications personal_info_type \
             seqnumber sign_aup_task task task_lock task_log_record task_type user_request_task",
        ),
    ],
};
