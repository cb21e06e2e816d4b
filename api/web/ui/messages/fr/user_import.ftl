# The import of a list of users.
import-title = Importer des utilisateurs
import-lead = Envoyez ou collez une liste. Un aperçu précède toute modification.
import-file = Fichier CSV
import-limit = Jusqu’à { $users } utilisateurs et { $size } Kio, avec virgules, points-virgules ou tabulations.
import-paste = Liste collée
import-paste-hint = À la place d’un fichier, collez les cellules d’un tableur, avec la ligne d’en-tête.
import-dates = Format des dates
import-dates-detect = Détecter automatiquement
import-dates-dmy = Jour en premier (31/12/2027)
import-dates-mdy = Mois en premier (12/31/2027)
import-columns = Colonnes
import-columns-hint = La première ligne nomme les colonnes. Seule user_name ou email est obligatoire, et les groupes doivent déjà exister. Les exports d’Entra ID, Microsoft 365, Google Workspace, Okta et PowerShell fonctionnent aussi.
import-example = Exemple
import-preview = Aperçu
import-preview-again = Si vous réimportez la liste
import-preview-lead = Vérifiez les lignes avant de les importer. Les lignes ignorées figurent en premier.
import-line = Ligne
import-user = Utilisateur
import-action = Action
import-create = Créer
import-join = Ajouter aux groupes
import-unchanged = Inchangé
import-skip = Ignorer
import-exists = Existe déjà ; le profil, la date d’expiration et les adhésions actuelles sont conservés
import-groups = Groupes : { $groups }
import-send-links = Envoyer un lien de mot de passe aux nouveaux utilisateurs
import-edit = Modifier la liste
import-submit =
    { $count ->
        [one] Importer { $number } utilisateur
       *[other] Importer { $number } utilisateurs
    }
import-done =
    { $count ->
        [one] { $number } utilisateur importé.
       *[other] { $number } utilisateurs importés.
    }
import-emailed = Liens envoyés : { $count }.
import-not-emailed = Non envoyés (pas d’adresse, compte inactif ou file pleine) : { $count }.
import-paused = Le délai est atteint. Relancez l’import pour continuer.
import-incomplete = Des lignes ont été ignorées. Vous pouvez modifier la liste et la réimporter.
import-empty = Choisissez un fichier ou collez une liste d’au moins un utilisateur.
import-both = Utilisez soit un fichier, soit une liste collée.
import-too-large = La liste dépasse { $users } utilisateurs ou { $size } Kio. Divisez-la ou utilisez woadctl import file.
import-workbook = Ceci est un classeur. Enregistrez la feuille en CSV ou collez ses cellules.
import-encoding = Des caractères sont illisibles. Enregistrez le fichier en UTF-8.
import-no-header = La première ligne doit nommer les colonnes, dont user_name ou email.
import-duplicate-column = La colonne « { $column } » en répète une autre. Supprimez l’une des deux.
import-operator-column = La colonne « { $column } » ne peut pas être importée ici. Supprimez-la ou utilisez woadctl import file.
import-stray-quote = La cellule { $cell } contient un guillemet isolé.
import-too-many-cells = La ligne a plus de cellules que l’en-tête.
import-no-user-name = Le nom d’utilisateur manque.
import-invalid-date = La date « { $date } » est invalide ou ambiguë. Écrivez 2027-12-31 ou choisissez un format.
import-invalid-value = La valeur de « { $column } » est invalide.
import-repeated-name = La ligne { $line } a le même nom d’utilisateur.
import-repeated-email = La ligne { $line } a la même adresse e-mail.
import-unknown-group = Le groupe « { $group } » n’existe pas.
import-past-membership = L’appartenance prendrait fin dans le passé.
import-different-email = Un utilisateur existant a ce nom, mais une autre adresse e-mail.
import-different-status = La ligne indique un compte suspendu ou expiré, mais le compte existant est actif.
import-denied = Vous n’avez pas l’autorisation de faire cette modification.
import-rejected = Refusé : { $reason }
import-unused-columns = Ces colonnes ne seront pas importées: { $columns }.
import-no-status = La liste n’a pas de colonne de statut: les comptes fermés seront importés comme actifs.
import-unknown-status-column = La colonne « { $column } » indique peut-être quels comptes sont fermés. Renommez-la en active, suspended ou end_time, ou supprimez-la si elle a un autre sens.
import-invalid-status = La cellule { $cell } doit contenir un statut, par exemple true, false, active ou suspended.
import-too-wide = La liste a trop de colonnes. Supprimez celles dont vous n’avez pas besoin.
