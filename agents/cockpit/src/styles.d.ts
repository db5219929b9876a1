// Style sheets are imported for their effect alone; build.js collects them.
declare module "*.css";
