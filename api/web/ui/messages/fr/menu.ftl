# Navigation and layout for signed-in users.
menu = Menu
menu-skip = Aller au contenu
menu-home = Accueil
menu-account = Votre compte
menu-own-groups = Vos groupes
menu-own-applications = Vos applications
menu-overview = Vue d’ensemble
menu-requests = Demandes
menu-users = Utilisateurs
menu-groups = Groupes
menu-applications = Applications
menu-access = Politiques
menu-history = Journal d’audit
menu-settings = Réglages
menu-search = Chercher un utilisateur, un groupe ou une application
menu-search-submit = Chercher

outcome-undo = Annuler

question-back = Retour

kept-title = Votre session est terminée
kept-text = Rien n’a encore été enregistré. Votre saisie est toujours là. Connectez-vous d’abord, puis revenez à cet onglet.
kept-too-long = Rien n’a été enregistré, et votre saisie était trop longue pour être conservée. Connectez-vous et recommencez.
kept-login = Se connecter dans un nouvel onglet
kept-on = Revenir au formulaire

paging-places = { $first }–{ $last } sur { $total }
paging-pages = Pages de cette liste
paging-before = Précédent
paging-next = Suivant
paging-rows = { $count } lignes
paging-csv = Télécharger en CSV

# Thousands separator.
number-separator = { "\u202F" }

field-more = Autres réglages
field-clash = Entre-temps, quelqu’un d’autre a écrit « { $theirs } » ici. Enregistrez de nouveau pour le remplacer.
menu-administration = Administration
menu-profile = Profil
menu-security = Sécurité
menu-tokens = Jetons
menu-certificates = Certificats
menu-aup = Charte d’utilisation
menu-identity-sources = Sources d’identité
menu-voms = VOMS
menu-webhooks = Webhooks
menu-reports = Rapports
menu-cluster = Cluster
menu-heading-account = Compte
menu-heading-directory = Annuaire
menu-heading-access = Accès
menu-heading-operations = Exploitation
menu-pending = en attente
outcome-dismiss = Fermer
menu-failing = en échec
