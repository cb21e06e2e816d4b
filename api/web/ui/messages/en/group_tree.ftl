# The group tree, the group detail page and the group picker.
tree-title = Groups
tree-above = Groups above
tree-below-title = Groups below { $group }
tree-new = New group
tree-search = Find a group by a part of its name
tree-count =
    { $count ->
        [0] There is no group here yet.
        [one] 1 group
       *[other] { $number } groups
    }
tree-found =
    { $count ->
        [0] No group has this in its name.
        [one] 1 group has this in its name.
       *[other] { $number } groups have this in their names.
    }
tree-group = Group
tree-further = Groups below
tree-below =
    { $count ->
        [one] 1 group
       *[other] { $number } groups
    }
tree-below-one = below { $group }
tree-new-title = New group
tree-new-submit = Create group
tree-new-done = The group { $group } is there. Add people to it next.

tree-unknown = There is no group of this name that you could choose.
tree-choose = Please choose
tree-none-chosen = None
tree-choose-hint = Its full name, such as array/pulsars, or a part of it.
tree-alike = Do you mean one of these?
tree-alike-more = { $number } more groups have this in their names. Type more of the name to find them.

group-page-add = Add people
group-page-search = Find members by name or address
group-page-filter = Which members
group-page-all = All
group-page-soon = Ending within two months
group-page-members =
    { $count ->
        [0] Nobody is in this group yet.
        [one] 1 member
       *[other] { $number } members
    }
group-page-many =
    { $count ->
       *[other] More than { $number } members
    }
group-page-found =
    { $count ->
        [0] No member fits.
        [one] 1 member fits.
       *[other] { $number } members fit.
    }
group-page-found-more = Not all members have been looked at. There may be more on the next page.
group-page-from = First day
group-page-waiting =
    { $count ->
        [one] 1 person wants to join
       *[other] { $number } people want to join
    }
group-page-decide = Decide

group-page-end-title = Change the last day of those you have chosen
group-page-end = Set last day
group-page-remove = Remove from { $group }
group-page-no-users = You have chosen nobody, so nothing has happened.
group-page-remove-title =
    { $count ->
        [one] Remove 1 person from the group?
       *[other] Remove { $number } people from the group?
    }
group-page-remove-below =
    { $count ->
        [0] They keep their accounts. There are too many for an “Undo” afterwards.
        [one] They leave 1 group below it as well, and keep their accounts. There are too many for an “Undo” afterwards.
       *[other] They leave { $number } groups below it as well, and keep their accounts. There are too many for an “Undo” afterwards.
    }
group-page-removed = { $name } is no longer in { $group }.
group-page-was-out = { $name } was not in { $group } any more.
group-page-ends = { $name } has a new last day in { $group }.
group-page-was-ending = { $name } had this last day in { $group } already.
group-page-endless = { $name } stays in { $group } without a last day.
group-page-was-endless = { $name } had no last day in { $group }.
group-page-added = { $name } is in { $group } now.
group-page-was-in = { $name } was in { $group } already.
group-page-back = All is as it was before.
group-page-not-back =
    { $count ->
        [one] One person's membership could not be brought back: something has changed since.
       *[other] The memberships of { $number } people could not be brought back: something has changed since.
    }
group-page-not-gone = { $name } has left the group meanwhile.
group-page-not-above = { $name } is not in the group above yet. Ask whoever looks after that group.
group-page-not-longer = { $name } can't stay longer than in the group above. The last day there comes first.
group-page-not-over = { $name }: this day has passed, or the membership in the group above ends before.
group-page-not-many = { $name } is in too many groups.
group-page-not-outranked = { $name }: this group gives rights, so only an administrator can change who is in it. Nobody can extend their own rights.

group-page-add-title = Who should be in { $group }?
group-page-add-above = They come into { $group } as well, if they are not in it yet.
group-page-add-who = People to add
group-page-add-hint = User names, e-mail addresses or parts of names, one a line. You can paste a list.
group-page-add-submit = Add
group-page-add-no-users = Say who should be added.
group-page-add-many = At most { $count } people can be added at once.
group-page-add-unknown = Nobody here is called: { $names }
group-page-subject = Whom do you mean by “{ $text }”?

group-page-managers = Looked after by
group-page-all-members = everybody in { $group }
group-page-manager-title = Who should look after { $group }?
group-page-manager-text = They decide who is in this group and in all below it.
group-page-manager-who = Person
group-page-manager-hint = User name, e-mail address or a part of the name.
group-page-manager-submit = Add a manager
group-page-manager-remove = Remove
group-page-manager-added = { $name } looks after the group now.
group-page-manager-removed = { $name } no longer looks after the group.
group-page-manager-is = { $name } looks after the group already.
group-page-manager-is-not = { $name } did not look after the group any more, or does so by another group.
group-page-manager-gone = { $name }: something has changed meanwhile, so nothing was done.
group-page-manager-many = The group has as many managers as it can have. Remove one first.

group-page-all-below =
    { $count ->
       *[other] All { $number } groups below
    }
group-page-more = More
group-page-more-what = Name, description, place, labels
group-page-full-name = Full name
group-page-name = Name
group-page-name-hint = Without the names of the groups above.
group-page-description = Description
group-page-change = Change name or description
group-page-change-description = Change description
group-page-change-title = Change { $group }
group-page-save = Save
group-page-saved = Saved.
group-page-name-taken = There is a group of this name already.
group-page-name-long = The full name would be too long, or there would be too many groups above each other.
group-page-name-below = This group has too many others below it for a longer name.
group-page-invalid-name = This can't be a name. It has no slash in it and no dot at its beginning.
group-page-invalid-description = The description is too long, or has characters that can't be shown.
group-page-new-below = New group below
group-page-labels = Labels
group-page-labels-change = Change labels
group-page-labels-title = Labels of { $group }
group-page-labels-text = Programs read these. With wlcg.optional-group, the wlcg.groups claim lists the group only on request.
group-page-labels-hint = One a line, such as example.org/site=Bonn
group-page-invalid-label = One of these can't be a label, or stands twice.

group-page-parent = Group above
group-page-move = Move
group-page-move-title = Where should { $group } be?
group-page-move-text = All groups below it move with it. Applications know it by its new full name.
group-page-move-is = The group was there already.
group-page-move-sure = Move { $group }?
group-page-move-joins =
    { $count ->
        [one] Its member comes into { $group } as well, and stays in the groups that are above now.
       *[other] Its { $count } members come into { $group } as well, and stay in the groups that are above now.
    }
group-page-moved = The group has its new place.
group-page-move-cycle = A group can't be below itself.
group-page-move-below = This group has too many others below it to be moved at once. Move those first.
group-page-move-members = This group has too many members to be moved at once, or one of them can't be in the group above.

group-page-delete = Delete { $group }
group-page-delete-title = Delete { $group }?
group-page-delete-members =
    { $count ->
        [0] Nobody is in it.
        [one] 1 person is in it. The account stays.
       *[other] { $number } people are in it. Their accounts stay.
    }
group-page-delete-many =
    { $count ->
       *[other] More than { $number } people are in it. Their accounts stay.
    }
group-page-delete-below =
    { $count ->
        [one] 1 group below it is deleted as well.
       *[other] { $number } groups below it are deleted as well.
    }
group-page-delete-policies =
    { $count ->
        [one] 1 access rule for its members no longer has an effect.
       *[other] { $number } access rules for its members no longer have an effect.
    }
group-page-delete-roles =
    { $count ->
        [one] Its members lose 1 role.
       *[other] Its members lose { $number } roles.
    }
group-page-delete-first =
    { $count ->
       *[other] More than { $number } groups are below this one. Delete or move some of them first.
    }
group-page-deleted = { $group } is deleted.
group-page-not-deleted = The group is still there: something below it has changed, or only an administrator can delete it.
referrers-reject = It cannot be deleted while it is used here: { $list }.
referrers-cascade = This also removes: { $list }.
referrer-setting = setting { $name }
referrer-source = identity source { $name }
referrer-scope-policy = scope policy { $name }
referrer-exchange-policy = token exchange policy { $name }
referrer-cedar = policies of { $name }
referrer-subscription = event subscription { $name }
referrer-organisation = organisation { $name }
referrer-vo = virtual organisation { $name }
referrer-custom-claim = custom claim { $name }
referrer-client = entry in application { $name }
referrer-role = role { $name }
referrer-assignment = assignment of role { $name }
group-name-locked = A virtual organisation or an identity source finds this group by its name, so it cannot be renamed or moved.
group-name-not-migrated = This group can be renamed or moved once the operators have finished the upgrade.
group-name-reserved = A setting or policy refers to a missing group of this name. Choose another name, or ask an administrator.
group-name-in-policy = An application’s policy names this group or a subgroup. Ask an administrator to rename or move it.
group-name-is-id = This name is the ID of another group. Choose another name.
